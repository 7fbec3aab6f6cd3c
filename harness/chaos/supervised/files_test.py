#!/usr/bin/env python3
"""Tests the files that programs see under the supervisor, and what of them is durable."""

import pathlib
import tempfile

from harness.chaos.supervised import linux_case, testing
from harness.chaos.supervised.supervisor import FIRST_CLIENT, SECOND, Supervisor

HELPERS = """
def put(path, data="", sync=True):
    with open(path, "w") as file:
        file.write(data)
        file.flush()
        if sync:
            os.fsync(file.fileno())

def sync_folder(path):
    os.fsync(os.open(path, os.O_RDONLY))

def tree(top="."):
    found = {}
    for folder, folders, files in os.walk(top):
        for name in folders + files:
            path = os.path.join(folder, name)
            found[os.path.relpath(path, top)] = (
                "-> " + os.readlink(path) if os.path.islink(path)
                else open(path).read() if name in files else "/"
            )
    return dict(sorted(found.items()))

context, kept = ctypes.c_ulong(), []
READ, WRITE, FSYNC = range(3)
RWF_DSYNC, RWF_SYNC = 2, 4

# The Python of conda-forge is built for a C library without these two calls.
def pwritev2(file, data, offset, flags):
    buffer = ctypes.create_string_buffer(data)
    vector = struct.pack("QQ", ctypes.addressof(buffer), len(data))
    return syscall(328, file, vector, 1, offset, 0, flags)

def copy_file_range(source, target, count, offset):
    return syscall(326, source, 0, target, ctypes.byref(ctypes.c_long(offset)), count, 0)

def submit(operation, file, data=b"", offset=0, flags=0, eventfd=0):
    if not context:
        assert syscall(206, 8, ctypes.byref(context)) == 0
    buffer = ctypes.create_string_buffer(data, len(data))
    block = ctypes.create_string_buffer(struct.pack(
        "QIIHhIQQqQII", 7, 0, flags, operation, 0, file, ctypes.addressof(buffer) if data else 0,
        len(data), offset, 0, bool(eventfd), eventfd,
    ))
    kept.extend([block, buffer])
    return syscall(209, context, 1, ctypes.byref(ctypes.c_void_p(ctypes.addressof(block))))

def results(least=1, timeout=None):
    events = ctypes.create_string_buffer(32 * 8)
    count = syscall(208, context, least, 8, events, timeout and struct.pack("qq", *timeout))
    return [struct.unpack_from("Q8xq", events, 32 * index) for index in range(count)]
"""
# Writes pages 0 and 2 of a synced file, and leaves page 1 to the test.
THREE_PAGES = """
put("f", "-" * 3 * 4096)
put("source", "b")
file, source = os.open("f", os.O_RDWR), os.open("source", os.O_RDONLY)
synced = os.open("f", os.O_WRONLY | os.O_DSYNC)
os.lseek(synced, 4096, 0)
os.pwrite(file, b"a", 0)
os.pwrite(file, b"c", 8192)
"""
FIRST_BYTES = "print(open('f').read()[::4096].replace('\\0', '0'))"


class FilesCase(linux_case.LinuxCase):
    def boot(self, seed=1):
        program = pathlib.Path(self.programs[1]).with_name("raftproof_supervisor")
        self.supervisor = Supervisor(str(program), seed, self.folder / "journal")
        self.addCleanup(self.supervisor.close)

    def setUp(self):
        super().setUp()
        self.boot()

    def on(self, machine, script, failing=None):
        """Runs a script to its end, and returns its output. `failing` is "write" or "flush"."""
        supervisor, streams = self.supervisor, {"stdout": "", "stderr": "", "exit": ""}
        command = linux_case.python(HELPERS + script, native=False)
        supervisor.start(machine, machine, (command, ["PATH=/usr/bin:/bin"]))
        if failing:
            supervisor.send("fail", machine, failing, 1)
        deadline = supervisor.now + 1000 * SECOND
        while not streams["exit"] and supervisor.now < deadline:
            for event in supervisor.query("run", deadline):
                if event.kind in streams:
                    streams[event.kind] += event.data.decode()
        self.assertEqual((streams["stderr"], streams["exit"]), ("", "0"))
        return streams["stdout"].strip()

    def after(self, kind, script, check="print(tree())"):
        """Returns what `check` prints after the script and a power cut."""
        self.supervisor.send("wipe", 1)
        self.on(1, script)
        self.supervisor.send("lose", 1, kind)
        return self.on(1, check)

    def count(self, name):
        return sum(event.id for event in self.supervisor.query("counts") if event.kind == name)


class DataTest(FilesCase):
    def test_a_flush_of_a_range_saves_only_that_range(self):
        for script in (
            "os.write(synced, b'b')",
            "os.writev(synced, [b'b'])",
            "os.pwrite(os.open('f', os.O_RDWR | os.O_SYNC), b'b', 4096)",
            "pwritev2(file, b'b', 4096, RWF_DSYNC)",
            "pwritev2(synced, b'b', -1, RWF_SYNC)",
            "os.sendfile(synced, source, 0, 1)",
            "os.lseek(synced, 0, 0); copy_file_range(source, synced, 1, 4096)",
            "r, w = os.pipe(); threading.Timer(1, os.write, [w, b'b']).start(); os.splice(r, synced, 1)",
            "memory = mmap.mmap(file, 0); memory[4096] = 98; memory.flush(4096, 1)",
            "memory = mmap.mmap(file, 4096, offset=4096); memory[0] = 98; memory.flush()",
            "submit(WRITE, synced, b'b', 4096); results()",
            "submit(WRITE, file, b'b', 4096, RWF_DSYNC); results()",
        ):
            with self.subTest(script):
                self.assertEqual(self.after("power", THREE_PAGES + script, FIRST_BYTES), "-b-")

    def test_other_calls_save_all_or_nothing(self):
        for script, expected in (
            ("os.sendfile(file, source, 0, 1); os.fsync(file)", "b-c"),
            ("submit(FSYNC, file); results()", "a-c"),
            ("submit(FSYNC, file); os._exit(0)", "---"),
            ("submit(WRITE, file, b'b', 4096); results()", "---"),
            ("assert syscall(277, file, 0, 0, 7) == 0  # sync_file_range", "---"),
            ("mmap.mmap(file, 0, mmap.MAP_PRIVATE).flush()", "---"),
            ("assert syscall(285, file, 16, 4096, 12288) == 0  # FALLOC_FL_ZERO_RANGE", "---"),
            ("syscall(285, file, 16, 4096, 12288); os.fsync(file)", "a000"),
            ("syscall(285, file, 17, 4096, 12288); os.fsync(file)", "a00"),
            ("os.truncate('f', 0); os.write(synced, b'b')", "0b"),
        ):
            with self.subTest(script):
                self.assertEqual(self.after("power", THREE_PAGES + script, FIRST_BYTES), expected)

    def test_a_file_may_get_its_name_after_its_flush(self):
        script = """
file = os.open(".", os.O_TMPFILE | os.O_WRONLY)
os.write(file, b"kept")
os.fsync(file)
os.close(os.open(".", os.O_TMPFILE | os.O_WRONLY))
os.link(f"/proc/self/fd/{file}", "f", src_dir_fd=file)
sync_folder(".")
"""
        self.assertEqual(self.after("names", script), "{'f': 'kept'}")

    def test_a_tear_keeps_whole_sectors_and_any_part_of_an_append(self):
        script = """
for name in range(60):
    put(f"{name}", "o" * 1024)
    os.pwrite(os.open(f"{name}", os.O_RDWR), b"n" * 600, 500)
"""
        torn = self.after("tear", script, "print(*tree().values())").split()
        self.assertLessEqual({data[:512] for data in torn}, {"o" * 512, "o" * 500 + "n" * 12})
        self.assertEqual({data[512:1024] for data in torn}, {"o" * 512, "n" * 512})
        self.assertEqual(len({(data[511], data[512]) for data in torn}), 4)
        self.assertEqual({data[1024:1025] for data in torn} - {""}, {"n", "\0"})
        self.assertGreater(len(set(map(len, torn))), 10)
        self.assertLessEqual(set(map(len, torn)), set(range(1024, 1101)))

    def test_a_failed_fsync_drops_its_pages_until_they_are_written_again(self):
        script = """
file = os.open("f", os.O_RDWR)
while syscall(18, file, b"a", 1, 0) and syscall(74, file) == 0:
    while syscall(18, file, b"-", 1, 0) and syscall(74, file) != 0:
        pass
{}
while syscall(74, file) != 0:
    {}
assert os.read(file, 1) == b"a"
"""
        for again, expected in ("pass", "-"), ("os.pwrite(file, b'a', 0)", "a"):
            self.on(1, "put('f', '-')")
            self.on(1, script.format(again, again), failing="flush")
            self.assertEqual(self.on(1, FIRST_BYTES), expected)

    def test_a_short_write_inside_a_file_ends_with_a_sector(self):
        self.on(1, "put('f', '-' * 4096)")
        script = """
file = os.open("f", os.O_RDWR)
def ends(offsets):
    writes = [(at, syscall(18, file, bytes(1500), 1500, at)) for at in offsets]
    return sorted({at + size for at, size in writes if type(size) is int and size < 1500})
print(ends([100] * 400))
print(any(end % 512 for end in ends(range(4096, 200_000, 2048))))
"""
        output = self.on(1, script, failing="write")
        self.assertEqual(output.splitlines(), ["[512, 1024, 1536]", "True"])


class NamesTest(FilesCase):
    BEFORE = """
os.makedirs("d/e")
put("a", "1"), put("d/b", "2"), os.symlink("a", "s"), os.link("a", "h"), os.sync()
"""
    SYNCED = {"a": "1", "d": "/", "d/b": "2", "d/e": "/", "h": "1", "s": "-> a"}  # noqa: RUF012

    def check(self, script, changes, kind="names"):
        expected = {path: data for path, data in sorted((self.SYNCED | changes).items()) if data}
        with self.subTest(script):
            self.assertEqual(self.after(kind, self.BEFORE + script), str(expected))

    def test_changes_to_a_directory_that_was_not_synced_are_undone(self):
        for script in (
            "put('n', '3'); os.mkdir('m'); put('m/n', '4'); sync_folder('m')",
            "put('n', '3'); os.rename('n', 'a'); sync_folder('d')",
            "os.unlink('a'); os.unlink('s'); os.link('d/b', 'l'); os.mkfifo('p')",
            "os.rename('d', 'x'); os.rename('x/b', 'd'); os.rename('x/e', 'y')",
            "os.system('rm -r *')",
            "assert syscall(316, -100, b'a', -100, b'd', 2) == 0  # RENAME_EXCHANGE",
        ):
            self.check(script, {})

    def test_a_flush_of_a_directory_saves_its_names_and_whole_renames(self):
        self.check("put('n', '3'); os.rename('n', 'a'); sync_folder('.')", {"a": "3"})
        self.check("os.unlink('a'); os.unlink('d/b'); sync_folder('d')", {"d/b": None})
        for folder in ".", "d":
            self.check(f"os.rename('a', 'd/a'); sync_folder('{folder}')", {"a": None, "d/a": "1"})
        self.check(
            "os.rename('a', 'd/a'); os.rename('d/a', 'd/e/a'); sync_folder('.')",
            {"a": None, "d/e/a": "1"},
        )

    def test_a_plain_power_cut_keeps_names_for_good(self):
        self.check("put('n', '3'); os.unlink('a')", {"a": None, "n": "3"}, "power")
        self.supervisor.send("lose", 1, "names")
        self.assertIn("'n': '3'", self.on(1, "print(tree())"))


class MachineTest(FilesCase):
    FILES = "FILES = [f'{top}/raftproof{NODE}' for top in ('/run/data/all', '/run', '/tmp', '/var/tmp')]"

    def test_power_cuts_and_wipes_cover_a_node_s_files_and_no_others(self):
        def run(node, script):
            return self.on(node, f"NODE = {node}\n{self.FILES}\n{script}")

        read = "print(*(open(path).read() + '.' for path in FILES if os.path.exists(path)))"
        for node in 1, 2:
            run(node, "os.makedirs('../all', exist_ok=True)\nfor path in FILES: put(path, 'x', False)")
        self.supervisor.send("lose", 1, "power")
        self.assertEqual((run(1, read), run(2, read)), (". . . .", "x. x. x. x."))
        self.supervisor.send("wipe", 1)
        self.assertEqual((run(1, read), run(2, read)), ("", "x. x. x. x."))
        self.assertEqual((self.count("power"), self.count("wipe")), (4, 4))

    def test_a_shared_folder_survives_the_node_that_created_it(self):
        for node in 1, 2:
            self.on(node, f"os.makedirs('../all', exist_ok=True); put('../all/{node}', 'x')")
        self.supervisor.send("lose", 1, "names")
        self.assertEqual(self.on(2, "print(tree('../all'))"), "{'2': 'x'}")

    def test_a_node_without_files_shows_no_effect(self):
        self.on(1, "put('/dev/shm/raftproof', 'x')")
        self.supervisor.send("lose", 1, "power")
        self.supervisor.send("wipe", 1)
        self.assertEqual((self.count("power"), self.count("wipe")), (0, 0))

    def test_each_machine_has_its_own_temporary_folders(self):
        paths = [f"{top}/raftproof_own" for top in ("/tmp", "/var/tmp", "/dev/shm")]
        exist = f"print(*(int(os.path.exists(path)) for path in {paths}))"
        self.on(1, f"for path in {paths}: put(path)")
        seen = [self.on(machine, exist) for machine in (1, 2, FIRST_CLIENT)]
        self.assertEqual(seen, ["1 1 1", "0 0 0", "0 0 0"])
        self.assertFalse(any(pathlib.Path(path).exists() for path in paths))
        self.supervisor.send("lose", 1, "power")
        self.assertEqual(self.on(1, exist), "1 1 0")

    def test_the_host_s_temporary_files_are_visible_and_read_only(self):
        with tempfile.NamedTemporaryFile(dir="/tmp") as file, tempfile.TemporaryDirectory(
            dir="/tmp"
        ) as folder:
            pathlib.Path(file.name).write_text("host", encoding="utf-8")
            script = f"print(open('{file.name}').read()); show(put, '{file.name}'); show(put, '{folder}/n')"
            self.assertEqual(self.on(1, script).split(), ["host", "EROFS", "EROFS"])

    def test_system_files_have_the_form_of_linux_s(self):
        self.same_as_linux("""
def text(path):
    return open(path).read()
def fields(path):
    return dict(map(str.strip, line.split(":", 1)) for line in open(path) if ":" in line)
print(int(fields("/proc/cpuinfo")["processor"]) >= 0, "sse2" in fields("/proc/cpuinfo")["flags"])
print([fields("/proc/meminfo")[name].split()[1] for name in ("MemTotal", "MemAvailable")])
print(len(text("/proc/loadavg").split()), len(text("/proc/uptime").split()))
print(len(text("/proc/stat").splitlines()[0].split()), "\\nbtime " in text("/proc/stat"))
print(text("/sys/devices/system/cpu/possible")[0], text("/proc/sys/kernel/osrelease"))
boot, uuid = "/proc/sys/kernel/random/boot_id", "/proc/sys/kernel/random/uuid"
print(len(text(boot)), text(boot) == text(boot), text(uuid) == text(uuid))
blocked(signal.pause)
for own in "/proc/self", f"/proc/{os.getpid()}":
    stat, status = text(own + "/stat").split(), fields(own + "/status")
    print(len(stat), stat[0] == status["Pid"] == str(os.getpid()), stat[19], status["Threads"])
    print(len(os.listdir(own + "/task")), text(own + "/cmdline").split("\\0")[1:3])
    print(os.readlink(own + "/cwd") == os.getcwd(), "[stack]" in text(own + "/maps"))
    print(all(len(line.split()) == 6 for line in open(own + "/mounts")))
file = os.open("f", os.O_CREAT)
print(os.readlink(f"/proc/self/fd/{file}") == os.path.abspath("f"))
print(libc.pthread_getattr_np(ctypes.c_ulong(threading.get_ident()), bytes(100)), flush=True)
os.system("bash -c 'cat <(echo substituted)'")
""")

    def test_system_files_repeat_and_cannot_be_written(self):
        script = """
import glob
for top in "/proc/*", "/proc/self/*", "/proc/sys/**", "/sys/**":
    for path in filter(os.path.isfile, sorted(glob.glob(top, recursive=True))):
        if not path.endswith(("exe", "auxv", "clock")):
            print(path, open(path, "rb").read(), os.stat(path))
show(put, "/proc/new"), show(put, "/proc/meminfo"), show(put, "/sys/new")
"""
        script = script.replace("os.stat(path)", "os.path.islink(path) or os.stat(path)")
        first = self.on(1, script)
        self.boot()
        self.assertEqual(self.on(1, script), first)
        self.assertEqual(first.split()[-3:], ["EACCES"] * 3)

    def test_file_calls_have_the_results_of_linux(self):
        self.same_as_linux(
            HELPERS
            + """
put("f", "abcdef")
file, reading = os.open("f", os.O_RDWR | os.O_DSYNC), os.open("f", os.O_RDONLY)
for descriptor in file, reading, os.pipe()[0], os.open("f", os.O_PATH), 999:
    show(os.fsync, descriptor)
    show(os.pwrite, descriptor, b"x", 1)
    show(os.posix_fallocate, descriptor, 0, 8)
print(syscall(285, file, 0, 0, 0), syscall(285, file, 0, -1, 1), syscall(26, 1, 1, 4))
print(os.sendfile(file, reading, 3, 2), os.lseek(file, 0, 1), os.pread(file, 99, 0))
"""
        )

    def test_kernel_aio_has_the_results_of_linux(self):
        self.same_as_linux(
            HELPERS
            + """
file, done = os.open("f", os.O_RDWR | os.O_CREAT), os.eventfd(0)
print(submit(WRITE, file, b"hello", 2, eventfd=done), os.eventfd_read(done), results())
print(submit(READ, file, bytes(9), 3), results(), kept[-1].raw)
print(submit(FSYNC, file), submit(WRITE, file, b"", 0), results(2))
print(submit(WRITE, 999, b"x"), submit(WRITE, os.open("f", 0), b"x"), submit(99, file))
print(results(0), syscall(206, 0, ctypes.byref(ctypes.c_ulong())), syscall(209, 4096, 0, 0))
lasts(0.05, results, 1, (0, 50_000_000))
waiter = blocked(results)
submit(WRITE, file, b"x", 0, RWF_DSYNC)
waiter.join()
print(syscall(207, context), syscall(207, context))
"""
        )


class MemoryTest(FilesCase):
    def test_neither_removed_files_nor_output_stay_in_memory(self):
        self.on(
            1,
            """
data = "x" * 2**20
for _ in range(60):
    put("new", data)
    os.rename("new", "state")
    for file in os.open(".", os.O_TMPFILE | os.O_RDWR), os.open("gone", os.O_CREAT | os.O_RDWR):
        os.write(file, data.encode()), os.fsync(file), os.close(file)
    os.unlink("gone")
    print(data[:400_000])
""",
        )
        outer = self.supervisor.process.pid
        inner = pathlib.Path(f"/proc/{outer}/task/{outer}/children").read_text(encoding="utf-8")
        status = pathlib.Path(f"/proc/{int(inner)}/status").read_text(encoding="utf-8")
        self.assertLess(int(status.split("VmHWM:")[1].split()[0]), 40_000)


if __name__ == "__main__":
    testing.main()

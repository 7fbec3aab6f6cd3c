"""The store: what campaigns remember, as plain files.

    format                  which version of this it is
    subject                 the implementation, unless it is ours (owner.py)
    subject.exact           see subject_name.py
    library                 exists if it has only results of our library
    state_machine           the name of the user's state machine (owner.py)
    falls/NAME.json         a record per signature (falls.py)
    falls/NAME/             its traces, with their explanations (trace_set.py)
    marks/NAME/TRACE        exists once that trace has passed or is retired
    seeds/SEED-SHARD.json   how many blocks of seeds are taken (seeds.py)
    runs/CAMPAIGN.json      a line per campaign (runs.py)
    seen.json               what runs have seen (sightings.py)
    guides/KEY.json         what guided searches have learned (guides.py)
    coverage.json           which code each engine reaches (coverage.py)
    inputs.json             size, time and cover of each input (inputs.py)
    corpus/TARGET/          inputs of a fuzz target, named by what is in them
    incubating/TARGET/      inputs that were not replayed yet
    quarantine/TARGET/      inputs that did not replay as they should
    damaged/                what could not be read, set aside; a name ends with
                            .new until the next campaign begins
    work/                   of this machine alone: campaigns that run or were
                            killed, what they left to the next one, and locks

All but work/ may be copied, cached and merged at any time.
"""

import contextlib
import os
import pathlib
import shlex
import shutil
import tempfile
import time

from harness.campaign import migration, records, runs, sightings
from harness.campaign.subject_name import stored_name, subject_of
from harness.support.installation import DEFAULT_STORE

USUAL = DEFAULT_STORE
FORMAT = 4
OLDER_FORMATS = (1, 2, 3)  # migration.py converts these.
FULL = 2**16  # Bytes that are left.
INPUTS = ("corpus", "incubating", "quarantine")


LIBRARY, STATE_MACHINE = "library", "state_machine"
# Stored commands have this in place of the adapter's command.
SUBJECT_PLACEHOLDER = "--subject COMMAND"
SERVER_PREFIX = "--server "  # Of the name of a subject that is a described server.


class Refused(Exception):
    """Why a store cannot be used, in one line."""


def usable_folder(path):
    """Makes the folder. Raises Refused unless files can be written there."""
    try:
        path.mkdir(parents=True, exist_ok=True)
        records.write_whole(path / ".tried", "")
        # Another campaign may be trying it, too.
        (path / ".tried").unlink(missing_ok=True)
    except OSError as error:
        raise Refused(f"{path}: {error.strerror}")


def check_format(path):
    """Whether a store there has today's format. Raises Refused if it has an
    unknown one."""
    try:
        said = (path / "format").read_text().split()
    except FileNotFoundError:
        return False
    except (OSError, UnicodeDecodeError) as error:
        raise Refused(f"{path}/format: {error}")
    if said not in [["raftproof-campaigns", str(version)]
                    for version in (FORMAT, *OLDER_FORMATS)]:
        raise Refused(f"{path}: expected a store of version {FORMAT} or older, "
                      f"not '{' '.join(said)[:60]}'")
    return said[1] == str(FORMAT)


def has_results(path):
    return any(any(path.glob(pattern)) for pattern in (
        "falls/*.json", "runs/*.json", "work/*/journal", "coverage.json"))


def copy_of_results(store, folder):
    """Leaves out the fuzzers' inputs, of which a reader needs only the names."""
    for path in store.rglob("*"):
        to = folder / path.relative_to(store)
        if path.is_file() and to.relative_to(folder).parts[0] not in (*INPUTS, "work", "report"):
            records.write_whole(to, path.read_bytes(), synced=False)
    if (store / "corpus").is_dir():
        (folder / "corpus").symlink_to(store / "corpus")
    return folder


class Store:
    """Raises Refused if it cannot be used. `say` is told what was set aside.
    One that is only `read` must be there, and is never written to."""

    def __init__(self, path, say=print, read=False):
        self.path, self.say = pathlib.Path(path).resolve(), say
        # From the command line, for the commands that are printed.
        self.subject_command = self.reply_timeout = self.program = None
        self.damaged = set()  # The names of the files that were set aside.
        if read and not (self.path / "format").exists():
            raise Refused(f"{self.path}: not a campaign store")
        self.shown = self.path  # In commands and messages.
        self.default = USUAL  # Commands find this one without --store.
        self.is_writable = not read
        if self.is_writable:
            usable_folder(self.path)
        is_current = check_format(self.path)
        if not self.is_writable:
            if is_current:
                return
            self.copy = tempfile.TemporaryDirectory()  # For the migration.
            self.path = copy_of_results(self.path, pathlib.Path(self.copy.name))
        for name in ("falls", "runs", *INPUTS, "work"):
            (self.path / name).mkdir(exist_ok=True)
        # A store may lie in a repository: what is this machine's stays out.
        records.write_whole(self.path / "work/.gitignore", "*\n")
        if not is_current:
            migration.migrate(self.path)
        # Last, so that the next command finishes an interrupted migration.
        records.write_whole(self.path / "format",
                            f"raftproof-campaigns {FORMAT}\n")

    def option(self, kind="schedule"):
        """What commands need to be told to find it, for a violation of this kind."""
        subject = f" {self.subject_option()}" if self.subject() else ""
        # For the input of a fuzz target, --program would name that target.
        if self.program and kind != "input":
            subject += f" --program {shlex.quote(self.program)}"
        return subject + ("" if self.shown == self.default
                          else f" --store {shlex.quote(str(self.shown))}")

    def subject(self):
        return subject_of(self.path)

    def state_machine(self):
        return stored_name(self.path, STATE_MACHINE)

    def has_server(self):
        return (self.subject() or "").startswith(SERVER_PREFIX)

    def subject_option(self, anywhere=False):
        """With `anywhere`, an adapter's command works in any folder."""
        if self.has_server():
            return f"--server {shlex.quote(self.subject_command or 'FILE')}"
        if self.subject_command is None:
            return SUBJECT_PLACEHOLDER
        timeout = ("--reply-timeout", self.reply_timeout) if self.reply_timeout else ()
        enter = f"cd {shlex.quote(os.getcwd())}; " * anywhere
        return shlex.join(("--subject", enter + self.subject_command, *timeout))

    def is_full(self):
        """Whether a program may have ended because it could not write."""
        disk = os.statvfs(self.path)
        return disk.f_bavail * disk.f_frsize < FULL

    def locked(self):
        return records.locked(self.path / "work/lock")

    def set_aside(self, path, why):
        """A damaged file stops nobody, and is not lost."""
        if not self.is_writable:
            if path.name not in self.damaged:
                self.say(f"{path}: {why}; skipped")
            self.damaged.add(path.name)
            return
        aside = self.place_for_damage(path.name)
        with contextlib.suppress(FileNotFoundError):  # Another one saw it, too.
            os.replace(path, aside)
            self.damaged.add(path.name)
            self.say(f"{path}: {why}; moved to {aside.parent}")

    def place_for_damage(self, name):
        (self.path / "damaged").mkdir(exist_ok=True)
        return self.path / "damaged" / f"{name}.{time.time_ns()}.new"

    def new_damage(self):
        """The names of the files that were set aside since the last campaign began."""
        return {path.name.rsplit(".", 2)[0] for path in self.path.glob("damaged/*.new")}

    def accept_damage(self):
        for path in self.path.glob("damaged/*.new"):
            with contextlib.suppress(FileNotFoundError):
                path.rename(path.with_suffix(""))

    def read(self, path):
        """The record there, or None if there is none that can be read."""
        try:
            return records.read(path)
        except FileNotFoundError:
            return None
        except records.Damaged as damaged:
            self.set_aside(path, damaged)
            return None

    def read_all(self, folder, form=dict):
        """The records in it, by name."""
        return {path.stem: form(record)
                for path in sorted((self.path / folder).glob("*.json"))
                if (record := self.read(path))}

    def join(self, path, join, record):
        """Joins a record with what is there. Returns what is there then."""
        with self.locked():
            return self.join_locked(path, join, record)

    def join_locked(self, path, join, record):
        old = self.read(self.path / path)
        new = join(old, record) if old else record
        if new != old:
            records.write(self.path / path, new)
        return new

    def runs(self):
        return self.read_all("runs", runs.Packed)

    def add_run(self, run):
        return self.join(f"runs/{run['campaign']}.json", runs.join, dict(run))

    def seen(self):
        return sightings.states_in((self.read(self.path / "seen.json") or {"seen": {}})["seen"])

    def add_seen(self, seen):
        self.join("seen.json", lambda a, b: {
            "seen": sightings.join(sightings.states_in(a["seen"]), b["seen"])},
                  {"seen": sightings.states_in(seen)})

    def measured(self):
        """What is known of the inputs that are there (inputs.py): rows by
        target and name."""
        found = {}
        rows = self.read(self.path / "inputs.json") or {}
        for name, row in rows.items():
            if (self.path / "corpus" / name).exists():
                target, _, name = name.partition("/")
                found.setdefault(target, {})[name] = row
        return found

    def coverage(self):
        """None if nobody has measured it."""
        return self.read(self.path / "coverage.json")

    def add_input(self, target: str, data: bytes, folder: str = "incubating") -> None:
        """`folder` is one of INPUTS. New inputs come in thousands, without fsync."""
        records.write_whole(self.path / folder / target / records.digest(data), data,
                            synced=folder != "incubating")

    def quarantine(self, target, data):
        """Takes an input that falls from those that slices begin with, if it is
        among them: each would end there."""
        name = pathlib.Path(target, records.digest(data))
        for folder in ("corpus", "incubating"):
            if (self.path / folder / name).exists():
                self.add_input(target, data, "quarantine")
                (self.path / folder / name).unlink(missing_ok=True)

    def remove_work(self, folder):
        shutil.rmtree(folder, ignore_errors=True)


def whole_files(paths, damaged):
    """Yields those that are named by what is in them, each with that; `damaged`
    is told of the others, and why. A campaign may take some away meanwhile."""
    for path in paths:
        try:
            data = path.read_bytes()
        except FileNotFoundError:
            continue
        if records.digest(data) in path.name:
            yield path, data
        elif records.digest(data := data.replace(b"\r\n", b"\n")) in path.name:
            # Git has converted the line ends. A trace replays either way, but
            # a fuzzer reads its inputs byte by byte.
            if path.suffix not in (".textproto", ".json") and os.access(path.parent, os.W_OK):
                records.write_whole(path, data)
            yield path, data
        else:
            damaged(path, "checksum mismatch")

#!/usr/bin/env python3
"""Tests the verdicts, reports and errors of `chaos --server`."""

import html
import json
import pathlib
import re
import shlex
import signal
import subprocess
import time

from harness.chaos.supervised import testing
from harness.chaos.supervised.description import SHIPPED
from harness.chaos.supervised.faults import FAULTS
from harness.chaos.supervised.testing import KV_SERVER

SHORT = ("--trial", "4s", "--clients", 2)
STALE = KV_SERVER.replace('"GET", f"/-/kv/{key}"', '"GET", f"/-/kv/{key}?level=stale"')
WRITE = {"at": 0.1, "function": "write", "node": 1, "key": "x", "value": "1"}


def with_command(script):
    """A node runs the shell script, in which "$@" is the server."""
    return (
        KV_SERVER
        + f"""
plain = command
def command(node, nodes):
    import shlex
    return ["sh", "-c", {script!r}, "sh", {str(testing.ServerCase.programs[0])!r},
            *shlex.split(plain(node, nodes))[1:]]
"""
    )


class VerdictTest(testing.ServerCase):
    def test_a_correct_server_passes_with_evidence(self):
        output = self.chaos(0, "--server", "kv_server", "--seed", 1, "--runs", 2, *SHORT)
        self.assertIn("trials that ran twice with equal bytes: 1\n", output)
        report = self.report()
        self.assertEqual((report["verdict"], report["own_counts"]["Trials"]), ("green", 2))
        self.assertTrue(report["own_counts"]["Reads that succeeded"])
        self.assertEqual(
            {path.name for path in (self.folder / "out").iterdir()},
            {"timeline.txt", *(f"report.{form}" for form in ("html", "json", "md", "sarif", "xml"))},
        )
        self.assertRegex((self.folder / "out/timeline.txt").read_text(), r"\d s  node 1   \S")

    def test_a_stale_read_is_minimized_explained_and_repeated(self):
        output = self.described(1, STALE, "--faults", "cut", "--runs", 30, "--until-fall", *SHORT)
        (row,) = self.report()["falls"]
        self.assertRegex(output, r"\d s  CONFLICT read \w+ at node \d: ")
        self.assertRegex(output, r"\d s  node 1   \S")
        original, smallest = (
            json.loads((self.folder / f"out/{row['seed']}/{name}.json").read_text())
            for name in ("trace", "minimized")
        )
        self.assertLess(len(smallest["operations"]), min(5, len(original["operations"])))
        rerun = shlex.split(re.search("rerun: .*?chaos (.*)", output)[1])
        page = (self.folder / "out/report.html").read_text()
        self.assertIn(f'href="{row["seed"]}/timeline.txt"', page)
        self.assertRegex(page, "The checker.*s reason: \\w")
        again = self.chaos(1, *rerun)
        self.assertIn("repeats the recorded one exactly", again)
        for text in output, html.unescape(page):
            self.assertEqual(*(re.findall("(?:CONFLICT|nemesis).*", one) for one in (text, again)))
        (self.folder / "server.py").write_text(KV_SERVER)
        fixed = self.chaos(0, *rerun, "--runs", 2)
        self.assertIn("differs from the recorded one", fixed)
        self.assertIn("2 nearby trials passed", fixed)

    def test_each_kind_of_fault_takes_effect(self):
        for kind in "cut", "oneway", "delay", "reset", "stall", "pause", "kill", "power":
            with self.subTest(kind):
                fault = {"at": 0, "kind": kind, "nodes": ["last"], "seconds": 0.5, "delay": 0.2}
                output = self.replay(0, KV_SERVER, members=3, faults=[fault], operations=[WRITE])
                self.assertRegex(output, f"faults that took effect: {kind}[;\n]")

    def test_a_write_waits_for_the_end_of_a_partition_or_a_pause(self):
        for kind in "cut", "pause":
            fault = {"at": 0, "kind": kind, "nodes": [2, 3], "seconds": 0.6}
            output = self.replay(0, KV_SERVER, members=3, faults=[fault], operations=[WRITE])
            healed = float(re.search(r"([\d.]+) s  nemesis  end of", output)[1])
            done = float(re.search(r"write x = 1 at node 1: acknowledged at ([\d.]+)", output)[1])
            self.assertLess(healed, done)

    def test_a_description_excludes_faults_unless_the_command_names_them(self):
        excluding = KV_SERVER + f"EXCLUDED_FAULTS = {sorted(FAULTS.keys() - {'kill'})}"
        for flags, kind in ((), "kill"), (("--faults", "pause"), "pause"):
            output = self.described(0, excluding, *SHORT, *flags)
            self.assertIn(f"faults that took effect: {kind}\n", output)

    def test_erased_data_is_a_lost_write(self):
        fault = {"at": 0, "kind": "wipe", "nodes": [1], "seconds": 0, "waits_for": "update"}
        output = self.replay(1, KV_SERVER, faults=[fault], operations=[WRITE])
        self.assertIn("a read misses an acknowledged write", output)
        self.assertIn("erase the data of node 1, just after an acknowledged update", output)

    def test_a_refused_write_must_have_no_effect(self):
        lying = KV_SERVER.replace("return status == 204", "return key != 'x' and status == 204")
        output = self.replay(1, lying, operations=[WRITE])
        self.assertIn("CONFLICT write x = 1 at node 1: refused", output)

    def test_an_exit_and_a_missing_recovery_are_failures(self):
        kill = [{"at": 0, "kind": "kill", "nodes": [1], "seconds": 0}]
        for second_start, failure in (
            ("exit 7", "node 1 exited with code 7"),
            ("exec sleep 999", "node 1 served no write for 60 s"),
        ):
            script = f'if [ -e started ]; then {second_start}; fi; touch started; exec "$@"'
            self.assertIn(failure, self.replay(1, with_command(script), faults=kill))


class NoVerdictTest(testing.ServerCase):
    def no_verdict(self, description, reason, *arguments):
        output = self.described(3, description, "--members", 1, *SHORT, *arguments)
        self.assertIn(reason, output)
        self.assertRegex(output.splitlines()[-1], "^Inconclusive: ")
        self.assertEqual(self.report()["falls"], [])
        self.assertIn("<error", (self.folder / "out/report.xml").read_text())
        return output

    def test_a_server_that_never_starts(self):
        output = self.no_verdict(
            with_command(r"printf 'bad \033[2J<flag>\n'; exit 4"),
            "did not start to serve: node 1 exited with code 4",
        )
        self.assertIn(r"node 1   bad \x1b[2J<flag>", output)
        self.assertIn("exited with code 4", (self.folder / "out/report.html").read_text())

    def test_a_client_that_only_fails(self):
        self.no_verdict(
            KV_SERVER.replace("7000 + node, ", "7500, "), "nothing listens on port 7500"
        )
        self.no_verdict(KV_SERVER.replace("(200, 404)", "(200,)"), "served no read")
        self.no_verdict(
            KV_SERVER.replace("return status == 204", "return 1 / 0"),
            "server.py:22: ZeroDivisionError",
        )

    def test_an_operation_that_reaches_no_node(self):
        for body in "pass", "client.http(7001, 'PUT', '/-/kv/' + key, value)", "await client.run('true')":
            stub = f"{KV_SERVER}async def write(client, node, key, value):\n    {body}\n"
            self.no_verdict(stub, "write returned without a response of a node")

    def test_a_trial_too_short_for_operations(self):
        self.no_verdict(KV_SERVER, "a successful read among the faults, a successful write", "--trial", "0.0001s")

    def test_faults_without_an_effect(self):
        self.no_verdict(KV_SERVER, "not reached: an effect of any fault", "--faults", "cut")

    def test_a_failure_that_does_not_repeat(self):
        unstable = "import os\n" + KV_SERVER.replace('{key}", value', '{key}", str(os.getpid())')
        output = self.no_verdict(unstable, "the trial does not repeat: line ")
        self.assertRegex(output, r"first: .* data:0>1 .*PUT .*\n  second: .* data:0>1 .*PUT ")


class UsageTest(testing.ServerCase):
    def test_the_shipped_descriptions_are_short(self):
        for path in SHIPPED.glob("*.py"):
            needed = path.read_text().partition(testing.OPTIONAL)[0]
            most = 80 if "import struct" in needed else 50  # A binary protocol takes more.
            self.assertLessEqual(len(needed.splitlines()), most, path)

    def test_an_invalid_description(self):
        for old, new, error in (
            ("ELECTION_TIMEOUT = 1", "", "set ELECTION_TIMEOUT"),
            ("ELECTION_TIMEOUT = 1", "ELECTION_TIMEOUT = x", "server.py:7: NameError"),
            ("FLAGS = ", "ACTIONS = [print]\nFLAGS = ", "ACTIONS must be a list of functions"),
            ("FLAGS = ", "def kill(): pass\nACTIONS = [kill]\nFLAGS = ", "a name of its own"),
            ("FLAGS = ", "def a(): pass\nACTIONS = [a]\nFLAGS = ", "`async def a(client, node, nodes)`"),
            ("FLAGS = ", "EXCLUDED_FAULTS = 'kill'\nFLAGS = ", "EXCLUDED_FAULTS must be a list"),
            ("async def read", "async def get", "either write and read, or increment"),
            ("def command(node: int, ", "def command(", "expected `def command(node, nodes)`"),
            ('f"kv_server ', 'f"absent-program ', "cannot find the program 'absent-program'"),
        ):
            self.assertIn(error, self.described(2, KV_SERVER.replace(old, new)))

    def test_invalid_flags(self):
        for flags, error in (
            ("--server none", "there is no file 'none'"),
            ("--server etcd --faults lease", "unknown fault 'lease'"),
            ("--server etcd --record", "works without --record"),
            ("--runs 3", "--runs needs --server"),
            ("--server etcd --stop-at 1", "--stop-at needs --replay"),
            ("--subject etcd", "invalid choice"),
        ):
            self.assertIn(error, self.chaos(2, *flags.split()))

    def test_an_invalid_trace(self):
        valid = (
            '{"format": 1, "seed": 1, "members": 3, "seconds": 1, "faults": [], '
            f'"operations": [{json.dumps(WRITE)}]}}'
        )
        for old, new, error in (
            ("}]}", "", ""),
            ('"format": 1', '"format": 2', "expected a trace of format 1"),
            ('"node": 1', '"node": 4', ""),
            ("write", "command", ""),
            ("0.1", "NaN", ""),
            ("[]", '[{"at": 1}]', "missing fault field 'kind'"),
            ('"seed"', '"sead"', "unknown trace field 'sead'"),
        ):
            (self.folder / "bad.json").write_text(valid.replace(old, new))
            self.assertIn(
                f"cannot read bad.json: {error}",
                self.chaos(2, "--server", "kv_server", "--replay", "bad.json"),
            )

    def test_a_system_without_user_namespaces(self):
        script = 'echo 0 >/proc/sys/user/max_user_namespaces && exec "$@"'
        done = subprocess.run(
            [
                "unshare",
                "--map-root-user",
                "sh",
                "-c",
                script,
                "sh",
                *self.command("--server", "kv_server"),
            ],
            check=False,
            **self.options,
        )
        self.assertEqual(done.returncode, 2, done.stdout)
        self.assertIn("user.max_user_namespaces", done.stdout)

    def test_no_process_outlives_the_command(self):
        def await_marked(present):
            deadline = time.monotonic() + 60
            while bool(marked(str(self.folder))) != present:
                self.assertLess(time.monotonic(), deadline)
                time.sleep(0.02)

        (self.folder / "server.py").write_text(with_command(f'"$@" # {self.folder}'))
        for number, code in (signal.SIGINT, 130), (signal.SIGTERM, 130), (signal.SIGKILL, -9):
            with subprocess.Popen(
                self.command("--server", "server.py", "--trial", "1h"), **self.options
            ) as process:
                await_marked(True)
                process.send_signal(number)
                process.communicate(timeout=60)  # The supervisor has this pipe too.
                self.assertEqual(process.returncode, code)
                await_marked(False)


def marked(text):
    found = []
    for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
        try:
            if f"# {text}".encode() in path.read_bytes():
                found.append(path)
        except OSError:  # The process has ended.
            continue
    return found


if __name__ == "__main__":
    testing.main()

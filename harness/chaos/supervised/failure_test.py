#!/usr/bin/env python3
"""Tests what can be done with a failure, in `chaos --server` and in `campaign --server`."""

import json
import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import time

from harness.campaign.tests import travel
from harness.chaos.supervised import testing

STORE = """
import os, socket, sys
log = open("data", "a+")
log.seek(0)
pairs = dict(line.split() for line in log if line.endswith("\\n"))
print("ERROR in the output", *["a later line"] * 9, sep="\\n")
print("ERROR in a file", file=open("server.log", "a"), flush=True)
open("/tmp/own", "w").close()
os.sync()
listener = socket.create_server(("127.0.0.1", 7001), backlog=99)
while True:
    with listener.accept()[0] as peer:
        try:
            words = peer.recv(200).decode().split() or [""]
            if len(words) == 2:
                pairs[words[0]] = words[1]
                print(*words, file=log, flush=True)
                SYNC
            peer.sendall(f"={pairs.get(words[0], '')}.".encode())
        except OSError:
            pass
"""
DESCRIPTION = """
ELECTION_TIMEOUT = 1
def command(node, nodes):
    return {command!r}
async def write(client, node, key, value):
    await client.request(7001, f"{{key}} {{value}}", "=.*[.]")
async def read(client, node, key):
    return (await client.request(7001, key, "=(.*)[.]"))[1] or None
"""
TRIALS = "--members", 1, "--clients", 1, "--trial", "3s", "--faults", "power", "--seed", 1


def store(sync):
    return DESCRIPTION.format(command=[sys.executable, "-S", "-c", STORE.replace("SYNC", sync)])


CORRECT, LOSING = store("os.fsync(log.fileno())"), store("pass")


def lucky_in(trace, faulty=None):
    """The server loses writes or is `faulty`, except with the trace's seed. The worker seeds `random` with it."""
    draw = f"random.Random({json.loads(trace.read_text())['seed']}).random()"
    return f"{faulty or LOSING}import random\nif random.random() == {draw}:\n    exec({CORRECT!r})"


class Case(testing.ServerCase):
    def installed(self):
        """The environment of an installed copy, whose `raftproof` only starts `chaos`."""
        if not (programs := self.folder / "bin").exists():
            (programs / "path").mkdir(parents=True)
            for path in *self.programs, self.programs[1].with_name("raftproof_supervisor"):
                (programs / path.name).symlink_to(path)
            (programs / "path/raftproof").write_text(f'#!/bin/sh\nshift\nexec {shlex.join(self.command()[:-2])} "$@"\n')
            (programs / "path/raftproof").chmod(0o755)
        return self.options["env"] | {"RAFTPROOF_NO_CHECKOUT": "1", "RAFTPROOF_EXECUTABLE": str(programs / "raftproof"),
                                      "PATH": f"{programs / 'path'}:{os.environ['PATH']}"}


class ChaosTest(Case):
    def fail_once(self):
        output = self.described(1, LOSING, *TRIALS, "--runs", 9, "--until-fall", "--no-minimize")
        (trace,) = self.folder.glob("out/*/trace.json")
        return output, trace

    def test_a_failure_keeps_the_files_and_shows_their_errors(self):
        output, trace = self.fail_once()
        self.assertIn("ERROR in a file", (trace.parent / "files/1/server.log").read_text())
        self.assertTrue((trace.parent / "files/tmp-1/own").exists())
        self.assertIn("files/1/server.log: ERROR in a file", output)
        self.assertIn("node 1   ERROR in the output", output)

    def test_a_replay_can_be_minimized(self):
        _, trace = self.fail_once()
        self.chaos(1, "--server", "server.py", "--replay", trace, "--minimize-for", "10m")
        smallest = json.loads((self.folder / "out/replay/minimized.json").read_text())
        self.assertLess(len(smallest["operations"]), len(json.loads(trace.read_text())["operations"]))

    def test_nearby_trials_find_the_failure_that_a_changed_replay_misses(self):
        _, trace = self.fail_once()
        output = self.described(1, lucky_in(trace), "--replay", trace, "--runs", 100)
        self.assertRegex(output, r"(?s)differs from the recorded one.*nearby seeds.*failed: seed")
        self.assertIn("exactly", self.chaos(1, "--server", "server.py", "--replay", "out/replay/nearby/trace.json"))
        self.assertIn("3 nearby trials passed", self.described(0, CORRECT, "--replay", trace, "--runs", 3))

    def test_another_failure_of_a_nearby_trial_fails_a_replay(self):
        _, trace = self.fail_once()
        exits = lucky_in(trace, store("os.fsync(log.fileno()); words[0].startswith('probe') or sys.exit(1)"))
        self.assertRegex(self.described(1, exits, "--replay", trace, "--runs", 2), "(?s)exited.*did not recur")

    def test_a_report_works_in_a_copy_and_a_replay_leaves_it_alone(self):
        self.options["env"] = self.installed()
        _, trace = self.fail_once()
        before = self.report()
        self.chaos(1, "--server", "server.py", "--replay", trace)
        self.assertEqual(self.report(), before)
        copy = travel.moved(self.folder / "out", self.folder / "a copy")
        for report in copy, travel.moved(copy / "replay", self.folder / "replay"):
            travel.check(self, report, "repeats the recorded one exactly", 1, self.installed())

    def test_a_replay_stops_for_a_debugger(self):
        _, trace = self.fail_once()
        replay = "--server", "server.py", "--replay", trace, "--stop-at"
        with subprocess.Popen(self.command(*replay, "0.001"), **self.options) as process:
            try:
                self.assertIn("stopped at 0.001 s", process.stdout.readline())
                pid = re.fullmatch(r"  node 1: gdb -p (\d+)\n", process.stdout.readline())[1]
                status = pathlib.Path(f"/proc/{pid}/status")
                self.assertIn("TracerPid:\t0\n", status.read_text())
                deadline = time.monotonic() + 120
                while "T (stopped)" not in status.read_text():
                    self.assertLess(time.monotonic(), deadline)
                    time.sleep(0.01)
                self.assertIn(b"ERROR in a file", status.with_name("cmdline").read_bytes())
            finally:
                process.send_signal(signal.SIGINT)
            process.communicate()  # It ends when the supervisor has ended.
        self.assertEqual(process.returncode, 130)
        self.assertIn("before the time of --stop-at", self.chaos(2, *replay, "1h"))

    def test_no_report_passes_unless_the_last_command_did(self):
        report = self.folder / "out/report.xml"
        self.described(0, CORRECT, *TRIALS, "--clients", 4, "--faults", "pause")
        self.assertNotRegex(report.read_text(), "<error|<failure")
        self.described(2, "")
        self.assertFalse(report.exists())
        (self.folder / "server.py").write_text(LOSING)
        with subprocess.Popen(self.command("--server", "server.py", *TRIALS, "--runs", 9), **self.options) as process:
            self.assertTrue(any("minimizing" in line for line in process.stdout))
            process.kill()
        self.assertIn("<failure", report.read_text())

    def test_exits_differ_by_their_error_line_but_not_by_its_numbers(self):
        signatures = []
        for line in "fatal: entry 7 is lost", "fatal: entry 8 is lost", "fatal: no term":
            write = {"at": 0, "function": "write", "node": 1, "key": "k", "value": "1"}
            self.replay(1, store(f"words[0] == 'k' and sys.exit({line!r})"), operations=[write])
            signatures.append(self.report()["falls"][0]["signature"])
        self.assertEqual(
            signatures, [*["exit: code 1: fatal: entry # is lost"] * 2, "exit: code 1: fatal: no term"]
        )


class CampaignTest(Case):
    def campaign(self, code, *arguments):
        """Runs it as an installed copy does."""
        done = subprocess.run(
            [sys.executable, "-P", "-m", "harness.campaign", *map(str, arguments)],
            check=False,
            **self.options | {"env": self.installed()},
        )
        self.assertEqual(done.returncode, code, done.stdout)
        self.assertNotIn("Traceback", done.stdout)
        return done.stdout

    def search(self, code, description, *arguments):
        (self.folder / "mine.py").write_text(description)
        return self.campaign(code, "--server", "mine.py", *TRIALS, "--for", "9m", *arguments)

    def test_a_violation_is_stored_reported_and_acknowledged(self):
        output = self.search(1, LOSING, "--jobs", 1, "--until-violation")
        name = re.search(r"New violation (linearizability-\w+)", output)[1]
        self.assertIn("The checker's reason", output)
        self.assertIn(f"campaign trace {name} --server mine.py\n", output)
        self.assertIn("CONFLICT", self.campaign(0, "trace", name, "--server", "mine.py").partition("Replaying")[2])
        self.campaign(1, "report", "--server", "mine.py", "--out", "out")
        (row,) = self.report()["falls"]
        self.assertIn("CONFLICT", (self.folder / "out" / row["page"]).read_text())
        self.campaign(0, "trace", name, "--server", "mine.py", "--acknowledge", "known")
        copy = travel.moved(self.folder / "out", self.folder / "copy")
        travel.check(self, copy, "repeats the recorded one exactly", 1, self.installed())

        rare = "--faults", "pause", "--jobs", 2, "--runs", 4
        output = self.search(0, lucky_in(copy / row["file"]), *rare, "--acknowledged", "known")
        self.assertRegex(output, r"(?s)4 runs.*1 known violation not fixed")

    def test_a_server_that_does_not_start_is_inconclusive(self):
        output = self.search(3, DESCRIPTION.format(command="false"), "--jobs", 1)
        self.assertIn("did not start to serve: node 1 exited with code 1", output)

    def test_bad_usage(self):
        for flags, error in (
            ("--faults fire", "unknown fault 'fire'"),
            ("--nodes 3", "--nodes"),
            ("--engines node", "has only the engine trials"),
            ("--subject x", "works without --subject"),
            ("--slurm 2", "--slurm does not take --server"),
        ):
            self.assertIn(error, self.search(2, CORRECT, *flags.split()))


if __name__ == "__main__":
    testing.main()

"""Talks to small adapters that use the kit, without the harness."""

import json
import os
import pathlib
import random
import subprocess
import sys
import unittest

KIT = pathlib.Path(__file__).parent
HELLO = {"do": "hello", "protocol": 1}
BEGIN = {"do": "begin", "voters": [1, 2], "folder": "/scratch/7"}
START = {"do": "start", "node": 1}
# A delivered message is Python code that the node runs.
ADAPTER = """
print("before the import")
import raftproof_kit as kit
import os, sys
print("after the import", flush=True)

class Puppet(kit.Node):
    def on_start(self, seed, disk):
        self.state = {"role": "follower", "term": seed}
        self.disk = disk
    def on_tick(self): pass
    def on_call(self, call, command): self.answer(call, command)
    def on_deliver(self, sender, data): exec(data)
    def on_stop(self):
        print("stopped", kit.current().id)
        self.send(2, "from a crashed node")
    def status(self): return self.state

kit.serve(Puppet, "puppet 1", %s)
"""


def run(requests, arguments=""):
    environment = {**os.environ, "PYTHONPATH": str(KIT), "PYTHONUNBUFFERED": ""}
    return subprocess.run(
        (sys.executable, "-c", ADAPTER % arguments), text=True, check=False,
        input="".join(json.dumps(request) + "\n" for request in requests),
        capture_output=True, env=environment)


def does(code, node=1):
    return {"do": "deliver", "node": node, "from": 2, "data": code}


class KitTest(unittest.TestCase):
    def replies(self, *requests):
        """Returns the replies to the requests, made after node 1 started."""
        done = run([HELLO, BEGIN, START, *requests])
        self.assertEqual(done.returncode, 0, done.stderr)
        self.errors = done.stderr
        replies = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertEqual(len(replies), 3 + len(requests))
        return replies[3:]

    def test_hello_describes_the_subject(self):
        done = run([HELLO], "['log'], 'calls', {'pre_vote': [0, 1]}")
        self.assertEqual(json.loads(done.stdout), {
            "name": "puppet 1", "can": ["log"], "network": "calls",
            "options": {"pre_vote": [0, 1]}})

    def test_hello_has_the_version(self):
        done = run([HELLO], "version='e428eeb'")
        self.assertEqual(json.loads(done.stdout)["version"], "e428eeb")

    def test_storage_calls_fail_as_requested_until_a_start(self):
        fail = {"do": "fail", "node": 1, "skip": 1, "count": 2}
        calls = does("self.restore(map(Puppet.storage_fails, [self] * 4))")
        self.assertEqual(self.replies(fail, calls)[-1]["events"], [
            {"is": "storage_error"}, {"is": "storage_error"},
            {"is": "restore", "commands": [False, True, True, False]}])
        for end in START, {"do": "fail", "node": 1}:
            self.assertEqual(self.replies(fail, end, calls)[-1]["events"],
                             [{"is": "restore", "commands": [False] * 4}])

    def test_an_aborted_node_is_not_asked_for_its_status(self):
        self.assertEqual(self.replies(does("self.report_abort(); del self.state")),
                         [{"events": [{"is": "abort"}]}])

    def test_lost_calls_need_their_handler(self):
        self.assertIn("must define on_lost", run([], "['lost_calls']").stderr)

    def test_stray_output_goes_to_standard_error(self):
        self.replies(does("print('a print')"),
                     does("os.write(1, b'a descriptor')"),
                     does("print('the original', file=sys.__stdout__)"),
                     does("os.system('echo a child')"))
        for text in ("before the import", "after the import", "a print",
                     "a descriptor", "the original", "a child"):
            self.assertIn(text, self.errors)

    def test_a_stray_read_takes_no_request(self):
        ticks = [{"do": "tick", "node": 1}] * 5000
        self.replies(does("sys.stdin.read(); os.system('cat')"), *ticks)

    def test_events_keep_their_order_and_are_sent_once(self):
        first, second = self.replies(does(
            "self.write('r'); self.sync(); self.send(2, 'é\\n', kind='vote');"
            "self.flush(); self.restore((1, 2)); self.apply(3);"
            "self.answer(4, 3); self.refuse(5)"), does(""))
        self.assertEqual(first["events"], [
            {"is": "write", "data": "r"}, {"is": "sync"},
            {"is": "send", "to": 2, "data": "é\n", "kind": "vote"},
            {"is": "flush"}, {"is": "restore", "commands": [1, 2]},
            {"is": "apply", "command": 3},
            {"is": "answer", "call": 4, "position": 3},
            {"is": "refuse", "call": 5}])
        self.assertNotIn("events", second)

    def test_missing_and_null_fields_are_empty(self):
        call, disk = self.replies({"do": "call", "node": 1, "call": None},
                                  does("self.restore(self.disk + [1])"))
        self.assertEqual(call["events"],
                         [{"is": "answer", "call": 0, "position": 0}])
        self.assertEqual(disk["events"][0]["commands"], [1])

    def test_the_differences_rebuild_every_log(self):
        generator = random.Random(1)
        logs = []
        for _ in range(2000):
            first = generator.randint(1, 4)
            logs.append((first, [[generator.choice((1, 1, 1, 2)), index]
                                 for index in range(first,
                                                    generator.randint(1, 8))]))
        replies = self.replies(*(
            does(f"self.state.update(first={first}, log={log})")
            for first, log in logs))
        mirror = {}
        for (first, log), reply in zip(logs, replies):
            status = reply["status"]
            if status["log"]:
                self.assertNotEqual(
                    (first in mirror, mirror.get(status["from"])),
                    (True, status["log"][0]), "an unchanged entry was sent")
            mirror = {index: mirror[index]
                      for index in range(status["first"], status["from"])}
            mirror.update(enumerate(status["log"], status["from"]))
            self.assertEqual(mirror, dict(enumerate(log, first)))

    def test_an_entry_that_is_changed_in_place_is_sent(self):
        _, changed = self.replies(does("self.state['log'] = [[1, 5], [1, 6]]"),
                                  does("self.state['log'][1][0] = 2"))
        self.assertEqual((changed["status"]["from"], changed["status"]["log"]),
                         (2, [[2, 6]]))

    def test_a_restarted_node_sends_its_whole_log_and_no_old_event(self):
        has_log = does("self.state['log'] = [(1, 5)]")
        before, stopped, started, after = self.replies(
            has_log, {"do": "stop", "node": 1}, START, has_log)
        self.assertEqual(after, before)
        self.assertEqual(stopped, {})
        self.assertNotIn("events", started)

    def test_begin_stops_every_node(self):
        self.replies({"do": "start", "node": 2}, BEGIN)
        self.assertRegex(self.errors, "stopped 2\nstopped 1\n")

    def test_an_exception_is_a_panic_whose_text_is_repeatable(self):
        raised, exited = self.replies(
            does("self.apply(1); raise OSError(f'{object()} {self.folder}/x')"),
            does("sys.exit(3)"))
        self.assertEqual(raised["events"], [
            {"is": "apply", "command": 1},
            {"is": "panic", "text": "OSError in <module> (<string>:1): "
                                    "<object object> FOLDER/x"}])
        self.assertRegex(exited["events"][0]["text"], "^SystemExit .*: 3$")
        self.assertIn("Traceback", self.errors)

    def test_missing_handlers_are_named_before_hello(self):
        done = run([HELLO], "['log', 'read'], 'connections'")
        self.assertEqual((done.returncode, done.stdout), (1, ""))
        self.assertIn("Puppet must define on_read, on_link", done.stderr)

    def test_misuse_of_the_kit_is_named(self):
        pairs = "must be (term, command) pairs of integers, not "
        replace = "Puppet.__init__ = lambda %s: None"
        for code, text in (
            ("self.send(2, b'x')", "a str, not bytes; encode bytes with base64"),
            ("try: self.write({})\nexcept Exception: pass", "a str, not dict"),
            ("del self.state['term']", "status() has no `term`"),
            ("self.state['log'] = [{'t': 1, 'c': 2}]", pairs + "{'t': 1"),
            ("self.state['log'] = [(1, 0), 7]", pairs + "7"),
            ("self.state['log'] = [(1, 2, 3)]", pairs + "(1, 2, 3)"),
            (replace % "self", "initialize the node in on_start"),
            (replace % "*arguments", "initialize the node in on_start"),
        ):
            done = run([HELLO, BEGIN, START, does(code), START])
            self.assertEqual(done.returncode, 1, code)
            self.assertIn(text, done.stderr.splitlines()[-1])

    def test_a_node_may_extend_its_constructor(self):
        self.replies(does("Puppet.__init__ = lambda *a: kit.Node.__init__(*a)"),
                     START)

    def test_another_protocol_is_refused(self):
        for request in {"do": "hello", "protocol": 2}, {"do": "dance"}:
            done = run([request])
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertIn("not a request of protocol 1", done.stderr)


if __name__ == "__main__":
    unittest.main()

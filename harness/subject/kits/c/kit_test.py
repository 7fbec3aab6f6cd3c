"""Tests the C kit through small adapters, compiled as C99 and as C++."""

import base64
import json
import pathlib
import random
import subprocess
import tempfile
import unittest

from harness.support.toolchain import tool

HERE = pathlib.Path(__file__).parent
C99 = ("-std=c99", "-pedantic", "-Wconversion")


def encoded(data):
    return base64.b64encode(data).decode().rstrip("=")


def build(folder, source, options):
    program = pathlib.Path(folder.name) / "adapter"
    subprocess.run(
        [tool("clang"), *options, "-Wall", "-Wextra", "-Werror",
         "-fsanitize=undefined", "-fsanitize-trap=undefined", "-o", program,
         HERE / source, HERE / "raftproof_kit.c"], check=True)
    return program


class Adapter(unittest.TestCase):
    source, options = "probe_test.c", C99

    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.program = build(folder, cls.source, cls.options)

    def run_with(self, text):
        return subprocess.run([self.program], input=text, text=True,
                              capture_output=True, timeout=60, check=False)

    def replies(self, *requests):
        done = self.run_with("".join(json.dumps(r) + "\n" for r in requests))
        self.assertEqual(done.returncode, 0, done.stderr)
        replies = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertEqual(len(replies), len(requests))
        return replies


class KitAsC(Adapter):
    def test_answers_hello_on_one_line(self):
        self.assertEqual(self.replies({"do": "hello", "protocol": 1}),
                         [{"name": "probe"}])

    def test_parses_each_field_and_ignores_unknown_ones(self):
        unknown = {"x": [{"node": 9, "]": '}"'}, [], -1.5e3], "y": None}
        for request, fields in [
            ({"do": "start", "seed": 2**53 - 1, "disk": None},
             [1, 3, 2**53 - 1, 0, 0, 0, 0, 0, 0]),
            ({"do": "stop"}, [2, 3, 0, 0, 0, 0, 0, 0, 0]),
            ({"do": "call", "call": 4, "command": 5},
             [5, 3, 0, 4, 5, 0, 0, 0, 0]),
            ({"do": "read", "call": 4}, [7, 3, 0, 4, 0, 0, 0, 0, 0]),
            ({"do": "compact", "keep": 6}, [8, 3, 0, 0, 0, 6, 0, 0, 0]),
            ({"do": "change", "peer": 2, "how": "learner"},
             [9, 3, 0, 0, 0, 0, 2, 1, 0]),
            ({"do": "change", "peer": 2, "how": "remove"},
             [9, 3, 0, 0, 0, 0, 2, 2, 0]),
            ({"do": "transfer", "peer": 2}, [10, 3, 0, 0, 0, 0, 2, 0, 0]),
            ({"do": "link", "peer": 2, "up": True},
             [11, 3, 0, 0, 0, 0, 2, 0, 1]),
        ]:
            reply, = self.replies({**unknown, "node": 3, **request})
            self.assertEqual(reply["events"][0]["commands"], fields)

    def test_keeps_the_settings_until_the_next_begin(self):
        folder = '/a "b"\\\té€😀'
        tick = {"do": "tick", "node": 1}
        _, _, first, _, second = self.replies(
            {"options": {"a": 5, "b": True, "c": "text"},
             "voters": [1, 3], "do": "begin",
             "election_tick": 10, "heartbeat_tick": 2, "folder": folder},
            {"do": "start", "node": 1, "disk": ["A" * 200_000]}, tick,
            {"do": "begin"}, tick)
        self.assertEqual(first["events"], [
            {"is": "restore", "commands": [1, 3]},
            {"is": "answer", "call": 10, "position": 2},
            {"is": "answer", "call": 5, "position": 1},
            {"is": "write", "data": encoded(folder.encode())},
            {"is": "panic", "text": "text"}])
        self.assertEqual(second["events"][0]["commands"], [])
        self.assertEqual(second["events"][2]["call"], 0)

    def test_storage_calls_fail_as_requested_until_a_start(self):
        lost = {"do": "lost", "node": 1, "peer": 2, "from": 1, "data": "YQ"}
        fail = {"do": "fail", "node": 1, "skip": 1, "count": 2}
        parsed = {"is": "answer", "call": 2, "position": 1}
        good = [parsed, {"is": "write", "data": "YQ"}, {"is": "shutdown"}]
        bad = [parsed, {"is": "storage_error"}, {"is": "abort"}]
        replies = self.replies(fail, lost, {**lost, "node": 3}, lost, lost, lost)
        self.assertEqual([reply["events"] for reply in replies[1:]],
                         [good, good, bad, bad, good])
        for end in "start", "fail":
            replies = self.replies(fail, {"do": end, "node": 1}, lost, lost)
            self.assertEqual(replies[-1]["events"], good)

    def test_records_survive_a_round_trip(self):
        draw = random.Random(1)
        disk = [encoded(draw.randbytes(size)) for size in [*range(9), 10**6]]
        reply, = self.replies({"do": "start", "node": 1, "disk": disk})
        self.assertEqual([event["data"] for event in reply["events"]], disk)

    def test_writes_events_in_order_and_keeps_other_output_apart(self):
        reply, after = self.replies({"do": "flushed", "node": 1},
                                    {"do": "stop", "node": 1})
        self.assertEqual(reply, {
            "events": [
                {"is": "send", "to": 2, "kind": "append", "term": 1, "index": 2,
                 "last": 3, "reject": True, "data": ""},
                {"is": "refuse", "call": 2**53 - 1},
                {"is": "sync"}, {"is": "flush"},
                {"is": "panic", "text": 'a "b"\\\n\xff'}],
            "status": {"role": "follower", "term": 0, "voters": [1, 64],
                       "peers": [[2, 3, 4]]}})
        self.assertNotIn("status", after)

    def test_log_differences_are_minimal_and_rebuild_each_log(self):
        draw = random.Random(2)
        requests, wanted = [], []
        logs = {1: {}, 2: {}}
        for _ in range(3000):
            node, first = draw.randint(1, 2), draw.randint(1, 5)
            if draw.random() < 0.05:
                requests.append({"do": "start", "node": node})
                wanted.append(None)
            log = {}
            for index in range(first, first + draw.randint(0, 6)):
                fresh = [draw.randint(1, 2), draw.randint(-1, 1)]
                log[index] = (logs[node].get(index, fresh)
                              if draw.random() < 0.9 else fresh)
            logs[node] = log
            data = [first, *(n % 256 for entry in log.values() for n in entry)]
            requests.append({"do": "deliver", "node": node,
                             "data": encoded(bytes(data))})
            wanted.append((first, log))
        known = {1: {}, 2: {}}
        for request, want, reply in zip(requests, wanted,
                                        self.replies(*requests)):
            if want is None:
                known[request["node"]] = {}
                continue
            status, old = reply["status"], known[request["node"]]
            sent = status.get("log", [])
            log = {i: old[i] for i in range(status["first"], status["from"])}
            log.update(enumerate(sent, status["from"]))
            self.assertEqual((status["first"], log), want)
            if sent:
                self.assertNotEqual(old.get(status["from"]), sent[0])
            known[request["node"]] = log

    def test_rejects_malformed_requests(self):
        whole = '{"do":"start","node":1,"x":[{"a":"\\u00e9"}],"disk":["AA"]}'
        for text in [
            *(whole[:cut] + "\n" for cut in range(len(whole))), whole,
            '{"do":"dance","node":1}\n', '{"do":"tick","node":65}\n',
            '{"do":"tick"}\n', '{"do":"deliver","node":1,"data":"!"}\n',
            '{"do":"change","node":1,"how":"x"}\n', '{"x":]}\n',
            json.dumps({"do": "begin", "voters": [1] * 65}) + "\n",
        ]:
            done = self.run_with(text)
            self.assertEqual((done.returncode, done.stdout), (2, ""), text)
            self.assertRegex(done.stderr, "^raftproof kit: ")


class KitAsCpp(KitAsC):
    options = ("-x", "c++", "-std=c++11", "-pedantic")


class Example(Adapter):
    source = "example.c"

    def test_recovers_what_it_answered(self):
        _, call = self.replies(
            {"do": "start", "node": 1},
            {"do": "call", "node": 1, "call": 1, "command": 101})
        write, sync, applied, answer = call["events"]
        self.assertEqual((sync["is"], answer["position"]), ("sync", 1))
        start, = self.replies({"do": "start", "node": 1,
                               "disk": [write["data"]]})
        self.assertEqual(start["events"], [applied])


if __name__ == "__main__":
    unittest.main()

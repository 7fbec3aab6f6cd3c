#!/usr/bin/env python3
"""`raftproof lin` judges a column by its values, whatever its name is.

    lin_columns_test.py RAFTPROOF
"""

import csv
import json
import pathlib
import random
import re
import shlex
import subprocess
import sys
import tempfile
import unittest

RAFTPROOF = None
SEEDS = range(60)
# A part of a name, and a constant that reports no failure under it.
CONSTANTS = [("status", 200), ("code", 0), ("failed", False), ("", False),
             ("", 7), ("", "leader-timeout"), ("state", "steady"),
             ("applied", True), ("timeout", 5000), ("version", "1.2.3")]
# The value of a success, and those of failures. None is a blank.
OUTCOMES = [(0, [14, 4]), (200, [429, 503]), (None, [14]), (False, [True]),
            (True, [False]), (None, ["timeout"]), ("fine", ["shed", "lost"])]
EXEMPT = ["node", "node_id", "Term", "attempt", "retries", "latency_ms"]


def make_history(dice, is_valid):
    """Sequential updates and reads. If invalid, the last read is stale."""
    counts = dice.random() < 0.3
    rows = []
    for i in range(1, dice.randint(4, 9)):
        rows.append({"op": "incr"} if counts else {"op": "put", "value": i})
        rows.append({"op": "get", "output": i})
    rows[-1]["output"] -= not is_valid
    return rows


def make_name(dice, part=""):
    word = "".join(dice.choices("bcdfgjkqvwxz", k=5))
    return "_".join(filter(None, [word, part]))


def write(seed, rows, path):
    dice = random.Random(f"layout {seed}")
    records = []
    as_events = dice.random() < 0.5
    for i, row in enumerate(rows):
        row = {name: value for name, value in row.items() if value is not None}
        if as_events:
            call = {name: row[name] for name in ("op", "value") if name in row}
            records += [{"client": i % 3, "type": "invoke", **call},
                        {"client": i % 3, "type": "return", **row}]
        else:
            records.append({"call": 2 * i, "end": 2 * i + 1, **row})
    notation = dice.choice(["csv", "json", "edn"])
    with path.open("w", newline="") as file:
        if notation == "csv":
            table = csv.DictWriter(file, sorted(set().union(*records)))
            table.writeheader()
            table.writerows(records)
            return
        text = "\n".join(map(json.dumps, records))
        file.write(text if notation == "json"
                   else re.sub(r'"(\w+)":', r":\1", text))


class LinColumnsTest(unittest.TestCase):

    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.file = pathlib.Path(scratch.name, "history")

    def expect(self, code, *options):
        done = subprocess.run([RAFTPROOF, "lin", self.file, *options],
                              capture_output=True, text=True, check=False)
        output = done.stdout + done.stderr
        self.assertEqual(done.returncode, code,
                         f"{options}\n{output}{self.file.read_text()}")
        return output

    def test_harmless_columns_keep_the_verdict_unless_strict(self):
        for seed in SEEDS:
            dice, code = random.Random(seed), seed % 2
            rows = make_history(dice, code == 0)
            columns = {make_name(dice, part): value
                       for part, value in dice.sample(CONSTANTS, 2)}
            exempt, unique = dice.choice(EXEMPT), make_name(dice)
            for row in rows:
                row.update(columns, **{exempt: 1, unique: make_name(dice)})
            rows[-1][exempt] = 2
            write(seed, rows, self.file)
            self.expect(code)
            names = self.expect(2, "--strict").split()[-1]
            self.assertEqual(set(names.split(",")), {*columns, exempt, unique})
            self.expect(code, "--strict", "--ignore-fields", names)

    def test_a_decisive_column_never_gives_the_wrong_verdict(self):
        advised = 0
        for seed in SEEDS:
            dice = random.Random(seed)
            name = make_name(dice, dice.choice(["", "", "node", "server_code"]))
            usual, failures = dice.choice(OUTCOMES)
            rows = [{**row, name: usual} for row in make_history(dice, True)]
            for failure in failures:
                lost = dice.choice([{"op": "put", "value": 99},
                                    {"op": "get", "output": 0}])
                rows.insert(-1, {**lost, name: failure})
            write(seed, rows, self.file)
            error = self.expect(2)
            self.assertIn(f"--ignore-fields {name}", error)
            self.expect(1, "--ignore-fields", name)
            if advice := re.search("pass (--ok-if .*) if their", error):
                advised += 1
                self.expect(0, *shlex.split(advice[1]))
                rows[-1]["output"] = -5  # The column does not explain this.
                write(seed, rows, self.file)
                self.expect(1)
                self.expect(1, *shlex.split(advice[1]))
        self.assertGreater(advised, len(SEEDS) / 2)

    def test_an_option_of_updates_is_refused_and_an_ordinary_extra_is_not(self):
        options = [("mode", "NX"), ("flags", "xx"), ("ttl", 5), ("expires_in", 30), ("overwrite", False),
                   ("ifAbsent", True), ("qzv", "if-not-exists"), ("strategy", "merge"), ("opts", 2)]
        extras = [("mode", "default"), ("ttl", 0), ("overwrite", True), ("consistency", "quorum"),
                  ("node", "nx"), ("size", 12), ("comment", "again"), ("leader", "east")]
        for seed, (name, value) in enumerate((options + extras) * 4):
            write(seed, [{"op": "put", "value": 1, name: value}, {"op": "get", "output": 1},
                         {"op": "put", "value": 2, name: value}, {"op": "get", "output": 2}], self.file)
            with self.subTest(name=name, value=value):
                if (name, value) in options:
                    self.assertIn(f"--ignore-fields {name}", self.expect(2))
                self.expect(0, *["--ignore-fields", name] * ((name, value) in options))

    def record(self, *rows):
        self.file.write_text("\n".join(
            json.dumps({"call": 2 * i, "end": 2 * i + 1, **row}) for i, row in enumerate(rows)))

    def test_status_0_is_no_success_beside_another_number(self):
        self.record({"op": "put", "value": 1, "status": 200},
                    {"op": "put", "value": 2, "status": 0},
                    {"op": "get", "output": 1, "status": 200})
        self.assertIn("invalid status 0", self.expect(2, "--types=200=ok"))
        self.expect(0, "--types=200=ok,0=unknown")
        self.expect(1, "--types=200=ok,0=ok")

    def test_an_error_inside_metadata_is_noticed(self):
        for lost in {"op": "put", "value": 2}, {"op": "get", "output": None}:
            for code, server in ((2, {"error": "EOF"}), (2, {"status": 503}), (2, {"ok": False}),
                                 (2, {"rpc": {"err": "timeout"}}), (1, {"error": None}),
                                 (1, {"status": 200, "state": "leader"})):
                self.record({"op": "put", "value": 1}, {**lost, "server": server},
                            {"op": "get", "output": 1})
                self.expect(code)

    def test_a_constant_condition_is_not_the_result_of_a_delete(self):
        rows = ({"op": "put", "value": 1}, {"op": "get", "output": 1}, {"op": "delete"},
                {"op": "get", "output": None})
        for code, name in (0, "partitioned"), (0, "is_isolated"), (2, "erased"):
            self.record(*({**row, name: False} for row in rows))
            self.expect(code)

    def test_an_info_without_a_call_is_skipped_unless_it_may_be_an_update(self):
        for code, event in ((0, ":info :f :start-capture"), (0, ":info :f :read"),
                            (2, ":info :f :write :value 5"), (2, ":ok :f :read :value 5")):
            self.file.write_text("\n".join(f"{{:process 0 :type {one}}}" for one in (
                event, ":invoke :f :write :value 4", ":ok :f :write :value 4",
                ":invoke :f :read", ":ok :f :read :value 4")))
            self.expect(code)

    def test_files_of_one_client_each_get_the_advice_to_join(self):
        other = self.file.with_name("other")
        other.write_text("call,end,client,op,value\n3,4,b,put,2\n5,6,b,get,1\n")
        self.file.write_text("call,end,client,op,value\n1,5,a,put,1\n7,8,a,get,1\n")
        self.assertIn("pass --join", self.expect(1, other))
        self.assertNotIn("--join", self.expect(0, other, "--join"))


if __name__ == "__main__":
    RAFTPROOF = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main()

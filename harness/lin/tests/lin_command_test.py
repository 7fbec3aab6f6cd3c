#!/usr/bin/env python3
"""What `raftproof lin` says, and its exit codes.

    lin_command_test.py RAFTPROOF
"""

import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

HISTORIES = pathlib.Path("corpus/histories")
RAFTPROOF = None


def lin(*arguments):
    return subprocess.run([RAFTPROOF, "lin", *map(str, arguments)],
                          capture_output=True, text=True, errors="replace")


class LinCommandTest(unittest.TestCase):

    def test_a_spent_budget_tells_the_longest_prefix_that_is_decided(self):
        file = HISTORIES / "repeated-ok.jsonl"
        for budget in (("--budget", 10), ("--memory", "1K")):
            done = lin("--json", "--order", *budget, file)
            self.assertEqual(done.returncode, 3, done.stderr)
            result = json.loads(done.stdout)["files"][0]
            self.assertEqual(result["verdict"], "undecided")
            prefix = result["linearizable_prefix"]
            self.assertGreater(result["operations"], prefix["operations"])
            operations = [json.loads(line)
                          for line in file.read_text().splitlines()[1:]]
            called = [] if prefix["until"] is None else [
                one for one in operations if one["t0"] < prefix["until"]]
            self.assertEqual(len(called), prefix["operations"])
            # The order that proves it holds all that had returned by then.
            order = {id for part in result["orders"] for id in part}
            for one in called:
                if one["t1"] is not None and one["t1"] < prefix["until"]:
                    self.assertIn(one["id"], order)
            words = lin(*budget, file)
            self.assertEqual(words.returncode, 3)
            said = (f"until time {prefix['until']}, when "
                    f"{prefix['operations']} of {len(operations)} operations"
                    if called else "no prefix was verified")
            self.assertIn(said, words.stdout)
        self.assertGreater(len(operations), 10)

    def test_bad_input_is_told_with_file_line_and_reason(self):
        for name, reason in (("truncated.jsonl", "truncated.jsonl:3: "),
                             ("two-open-calls.log", "already has a pending"),
                             ("missing.jsonl", "No such file")):
            done = lin(HISTORIES / name)
            self.assertEqual(done.returncode, 2, name)
            self.assertEqual(done.stdout, "")
            self.assertEqual(len(done.stderr.splitlines()), 1, done.stderr)
            self.assertIn(name, done.stderr)
            self.assertIn(reason, done.stderr)

    def test_where_nothing_has_an_outcome_it_says_why(self):
        for name, reason in (("empty.jsonl", "has no operations"),
                             ("cases/all-failed.edn", "1 operation that failed"),
                             ("cases/nobody-knows.edn",
                              "no completed operations")):
            done = lin(HISTORIES / name)
            self.assertEqual(done.returncode, 3, name)
            self.assertIn(reason, done.stdout)

    def lin_of(self, text, *options):
        """What it says of a history of this text, or of these bytes."""
        scratch = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, scratch)
        file = scratch / "history"
        file.write_bytes(text if isinstance(text, bytes) else text.encode())
        return lin(*options, file)

    def test_what_is_left_out_is_no_only_operation(self):
        done = self.lin_of("process,type,f,value\n"
                           "0,invoke,write,1\n0,fail,write,1\n"
                           "0,invoke,write,2\n0,info,write,2\n"
                           "0,invoke,read,\n0,info,read,\n")
        self.assertIn("no completed operations, and 1 operation with an "
                      "unknown outcome; ignored 1 operation that failed, "
                      "1 operation without an effect or result", done.stdout)

    def test_one_operation_is_not_many(self):
        done = self.lin_of("start,end,op,key,value\n1,2,read,a,1\n")
        self.assertIn("Conflict in 1 of 1 operation on key 'a'", done.stdout)

    def test_results_of_tests_are_xml_whatever_the_values_are(self):
        from xml.etree import ElementTree
        junit = pathlib.Path(tempfile.mkdtemp()) / "results.xml"
        self.addCleanup(shutil.rmtree, junit.parent)
        for value in (b"caf\xe9", "\uffff".encode(), b"\xed\xa0\x80", b"\x01",
                      "\u00e9\U0001f600".encode(), b"\xf0\x9f"):
            done = self.lin_of(b"start,end,op,value\n1,2,read," + value + b"\n",
                               "--junit", junit)
            self.assertEqual(done.returncode, 1, done.stderr)
            message = ElementTree.parse(junit).find(".//failure").get("message")
            self.assertEqual("\u00e9\U0001f600" in message,
                             value.startswith(b"\xc3"))

    def test_what_is_left_out_is_told(self):
        file = HISTORIES / "cases/jepsen.log"
        self.assertIn("Ignored: 1 operation that failed, 2 lines without an "
                      "operation.", lin(file).stdout)
        result = json.loads(lin("--json", file).stdout)["files"][0]
        self.assertEqual(result["left_out"], {
            "failed": 1, "say_nothing": 0, "of_no_client": 0, "lines": 2})

    def test_a_conflict_names_the_option_for_nil(self):
        file = HISTORIES / "cases/lost-write.edn"
        self.assertIn("--nil-says-nothing", lin(file).stdout)
        self.assertNotIn("Knossos", lin(file, "--nil-says-nothing").stdout)
        table = "start,end,op,value\n1,2,write,1\n3,4,read,\n"
        told = json.loads(self.lin_of(table, "--json").stdout)["files"][0]
        self.assertIn("--nil-says-nothing", told["hint"])
        for initial in ((), ("--initial", 0)):
            self.assertIn("--nil-says-nothing",
                          self.lin_of(table, *initial).stdout)
            done = self.lin_of(table, "--nil-says-nothing", *initial)
            self.assertEqual(done.returncode, 0, done.stdout)

    def test_the_standard_input_and_several_files_are_histories_too(self):
        file = HISTORIES / "cases/lost-write.edn.gz"
        done = subprocess.run([RAFTPROOF, "lin", "-"], capture_output=True,
                              input=file.read_bytes())
        self.assertEqual(done.returncode, 1, done.stderr)
        scratch = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, scratch)
        for client, row in (("a", "1,2,a,write,5"), ("b", "3,4,b,read,6")):
            (scratch / client).write_text(f"start,end,client,op,value\n{row}\n")
        alone = lin(scratch / "a", scratch / "b")
        self.assertEqual(alone.returncode, 1)  # Nobody wrote 6 there.
        (scratch / "b").write_text("start,end,client,op,value\n3,4,b,read,5\n")
        self.assertEqual(lin(scratch / "a", scratch / "b").returncode, 1)
        joined = lin("--join", scratch / "a", scratch / "b")
        self.assertEqual(joined.returncode, 0, joined.stdout + joined.stderr)

    def test_a_folder_of_etcds_reports_is_one_history(self):
        scratch = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, scratch)
        put = {"Type": "put-operation", "Put": {"Key": "k", "Value": {
            "Value": "v"}}}
        seen = {"Key": "k", "Value": {"Value": "v"}, "ModRevision": 2}
        for client, request, response in (
                (1, {"Type": "txn", "Txn": {"OperationsOnSuccess": [put]}},
                 {"Txn": {"Failure": False, "Results": [{}]}, "Revision": 2}),
                (2, {"Type": "range", "Range": {"Start": "k", "End": ""}},
                 {"Range": {"KVs": [seen], "Count": 1}, "Revision": 2})):
            folder = scratch / f"client-{client}"
            folder.mkdir()
            (folder / "operations.json").write_text(json.dumps(
                {"ClientId": client, "Input": request, "Call": 10 * client,
                 "Output": response, "Return": 10 * client + 5}))
        done = lin(scratch)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("(etcd model, 2 operations, algorithm: hint)",
                      done.stdout)
        shutil.rmtree(scratch / "client-1")
        self.assertEqual(lin(scratch).returncode, 1)  # Nobody wrote it.

    def test_programs_are_told_key_by_key(self):
        from xml.etree import ElementTree
        scratch = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, scratch)
        history = scratch / "h.csv"
        history.write_text("start,end,op,key,value\n1,2,write,a,1\n"
                           "3,4,read,a,1\n5,6,read,b<,2\n")
        junit = scratch / "results.xml"
        done = lin("--json", "--junit", junit, history, HISTORIES / "empty.jsonl")
        self.assertEqual(done.returncode, 1, done.stderr)
        result = json.loads(done.stdout)["files"][0]
        self.assertEqual({key["key"]: key["verdict"] for key in result["keys"]},
                         {"a": "linearizable", "b<": "not linearizable"})
        self.assertEqual(result["wrong_or_open"][0]["conflict"], [2])
        suite = ElementTree.parse(junit).getroot().find("testsuite")
        self.assertEqual([suite.get(name) for name in
                          ("tests", "failures", "errors")], ["3", "1", "1"])
        failure = suite.findall("testcase")[1].find("failure")
        self.assertIn("read", failure.get("message"))

    def test_options_that_cannot_be_meant_are_refused_in_one_line(self):
        file = HISTORIES / "cases/table.csv"
        for options, reason in ((["--fields", "colour=x"], "'colour'"),
                                (["--fields", "key=nowhere"], "'nowhere'"),
                                (["--html", "x.html", file], "single history"),
                                (["-", "-"], "only once")):
            done = lin(*options, file)
            self.assertEqual(done.returncode, 2, options)
            self.assertIn(reason, done.stderr)

    def test_a_report_replaces_an_earlier_report_but_no_history(self):
        history = HISTORIES / "repeated-ok.jsonl"
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "first")
        for option in "--html", "--junit":
            file.write_bytes(history.read_bytes())
            done = lin(option, file, history)
            self.assertEqual((done.returncode, file.read_bytes()), (2, history.read_bytes()))
            self.assertIn("refusing to overwrite", done.stderr)
            file.write_text("")
            for _ in range(2):
                self.assertEqual(lin(option, file, history).returncode, 0)

    def test_a_drain_that_nobody_heard_of_needs_no_search(self):
        done = lin("--budget", "1e6", HISTORIES / "cases/drain-unheard.edn")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertNotIn("search", done.stdout)
        self.assertIn("a drain counts as", done.stdout)

    def test_of_several_files_the_worst_counts(self):
        good = HISTORIES / "unique-ok.jsonl"
        wrong = HISTORIES / "unique-stale-read.jsonl"
        bad = HISTORIES / "truncated.jsonl"
        self.assertEqual(lin(good).returncode, 0)
        self.assertEqual(lin(good, wrong, good).returncode, 1)
        self.assertEqual(lin(wrong, bad, good).returncode, 2)


if __name__ == "__main__":
    RAFTPROOF = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main()

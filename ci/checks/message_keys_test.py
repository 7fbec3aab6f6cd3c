"""Every form of evidence has one key, which a rewording does not change."""

import collections
import re
import unittest

from ci.checks import message_table
from harness.support.paths import ROOT

TABLE = message_table.parse((ROOT / message_table.TABLE).read_text())
KEYS = [key for rows in TABLE.values() for key, _ in rows]
# The files that hold the keys of an invariant, if not invariants/TOPIC/NAME.cc.
FILES = {"progress": ("harness/action/liveness/demands.cc", "harness/action/liveness/settle.cc")}
# Short words of messages, which look like keys.
WORDS = {"read", "write"}


def repeated(items):
    return [item for item, n in collections.Counter(items).items() if n > 1]


def keys_in(invariant):
    """The string literals of an invariant that look like keys."""
    paths = FILES.get(invariant, (next(ROOT.glob(f"invariants/*/{invariant}.cc")),))
    return [
        text.removesuffix(".{}")
        for path in paths
        for text, _ in message_table.literals_in((ROOT / path).read_text())
        if re.fullmatch(r"[a-z_]+(\.\{\})?", text)
        and text not in {invariant, *WORDS}
    ]


def field_counts(source):
    """Yields the number of fields in each Violation that `source` builds."""
    for start in re.finditer(r"\bViolation\{|\bviolation = \{", source):
        depth, fields = 1, 1
        tokens = re.findall(r'"(?:\\.|[^"\\])*"|[(){},]', source[start.end() :])
        for token in tokens:
            depth += (token in "({") - (token in ")}")
            fields += token == "," and depth == 1
            if depth == 0:
                break
        yield fields


class InvariantKeys(unittest.TestCase):
    def test_every_violation_is_built_with_a_key(self):
        self.assertEqual(list(field_counts('Violation{"a", F(1, ",")};')), [2])
        checked = 0
        for path in ROOT.glob("invariants/**/*.cc"):
            if not path.stem.endswith("_test"):
                for fields in field_counts(path.read_text()):
                    self.assertGreaterEqual(fields, 3, f"{path}: a key is missing")
                    checked += 1
        self.assertGreater(checked, 57)

    def test_no_invariant_uses_a_key_twice(self):
        table = (ROOT / "invariants/all.cc").read_text()
        names = re.findall(r'^    \{"(\w+)",', table, re.MULTILINE)
        self.assertGreaterEqual(len(names), 57)
        for name in set(names) - {"linearizability"}:
            self.assertEqual(repeated(keys_in(name)), [], name)


class MessageKeys(unittest.TestCase):
    def test_the_table_matches_the_sources(self):
        found = message_table.scan(ROOT)
        self.assertEqual(
            {(path, text) for path in TABLE for _, text in TABLE[path] if text},
            {(path, text) for path in found for text in found[path]},
            "run: python3 -m ci.checks.message_table",
        )

    def test_no_key_is_listed_twice(self):
        self.assertEqual(repeated(KEYS), [])

    def test_messages_with_different_keys_are_worded_differently(self):
        pairs = {
            (message_table.form_of(text), key.partition("/")[0])
            for rows in TABLE.values()
            for key, text in rows
            if text
        }
        self.assertEqual(repeated(form for form, _ in pairs), [])


class Update(unittest.TestCase):
    OLD = {"a.cc": [("a-1", "one {}"), ("a-2", "two"), ("a-3", "three")]}

    def rows(self, found, old=OLD):
        table = message_table.updated(old, found)
        return dict(row for rows in table.values() for row in rows)

    def test_a_reworded_message_keeps_its_key(self):
        self.assertEqual(
            self.rows({"a.cc": ["first {}", "two", "third"]}),
            {"a-1": "first {}", "a-2": "two", "a-3": "third"},
        )

    def test_a_moved_message_keeps_its_key(self):
        self.assertEqual(
            self.rows({"a.cc": ["one {}", "third"], "b.cc": ["two"]}),
            {"a-1": "one {}", "a-2": "two", "a-3": "third"},
        )

    def test_a_copy_shares_the_key_even_after_it_is_reworded(self):
        found = {"a.cc": ["one {}", "two", "three"], "b.cc": ["two"]}
        copied = message_table.updated(self.OLD, found)
        rows = self.rows(found | {"b.cc": ["second"]}, copied)
        self.assertEqual((rows["a-2"], rows["a-2/2"]), ("two", "second"))

    def test_the_key_of_a_removed_message_is_not_reused(self):
        shorter = message_table.updated(self.OLD, {"a.cc": ["one {}", "two"]})
        stored = message_table.parse(message_table.render(shorter))
        self.assertEqual(
            self.rows({"a.cc": ["one {}", "two", "four"]}, stored),
            {"a-1": "one {}", "a-2": "two", "a-3": "", "a-4": "four"},
        )

    def test_a_row_that_was_reformatted_is_an_error(self):
        with self.assertRaises(SystemExit):
            message_table.parse('// a.cc\n{"a-1",\n "one"},\n')

    def test_it_does_not_guess_which_message_was_reworded(self):
        with self.assertRaises(message_table.Ambiguous):
            self.rows({"a.cc": ["one {}", "two", "third", "fourth"]})


if __name__ == "__main__":
    unittest.main()

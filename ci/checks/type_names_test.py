"""No two files define a type with the same qualified name.

The linker merges the inline functions of two such types without a message, and
the program then crashes. Relies on the format: a namespace and the types in it
begin in the first column.
"""

import collections
import pathlib
import re
import unittest

from harness.support.paths import ROOT

NAMESPACE = re.compile(r"(?:inline )?namespace ?([\w:]*) \{$")
TYPE = re.compile(r"(?:class|struct|union|enum(?: class)?) (\w+)"
                  r"(?: final)?(?: : [^;]*| \{.*)$")


def types_in(text):
    """Yields the qualified names of the types that other files can see."""
    namespaces = []
    for line in text.splitlines():
        if match := NAMESPACE.match(line):
            namespaces.append(match[1])
        elif line.startswith("}  // namespace") and namespaces:
            namespaces.pop()
        elif (match := TYPE.match(line)) and all(namespaces):
            yield "::".join([*namespaces, match[1]])


def duplicates(texts):
    files = collections.defaultdict(set)
    for path, text in texts.items():
        for name in types_in(text):
            files[name].add(path)
    return {name: sorted(paths) for name, paths in files.items()
            if len(paths) > 1}


class TypeNamesTest(unittest.TestCase):

    def test_the_sources_have_no_duplicates(self):
        texts = {str(path.relative_to(ROOT)): path.read_text()
                 for folder in ("raft", "invariants", "harness")
                 for path in pathlib.Path(ROOT, folder).rglob("*")
                 if path.suffix in (".h", ".cc")}
        self.assertIn("raft::Node", types_in(texts["raft/cluster/node/node.h"]))
        self.assertEqual(duplicates(texts), {})

    def test_only_visible_definitions_in_one_namespace_clash(self):
        def inside(namespace, text):
            return f"namespace {namespace}{{\n{text}\n}}  // namespace\n"

        self.assertEqual(duplicates({
            "a.h": inside("n ", "struct T {\n};"),
            "b.h": inside("n ", "class T final : public U {\n};"),
            "declared.h": inside("n ", "class T;"),
            "local.cc": inside("n ", inside("", "struct T {};")),
            "other.h": inside("m ", "struct T {};"),
        }), {"n::T": ["a.h", "b.h"]})


if __name__ == "__main__":
    unittest.main()

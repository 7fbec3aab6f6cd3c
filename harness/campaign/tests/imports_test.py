"""Fails if Python modules of the campaign import each other in a circle."""

import ast
import graphlib
import unittest

from harness.support.paths import ROOT


def imports_of(source):
    """Also those in functions and under TYPE_CHECKING."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            yield node.module
            yield from (f"{node.module}.{alias.name}" for alias in node.names)


def sort(sources):
    graphlib.TopologicalSorter(
        {name: set(imports_of(source)) for name, source in sources.items()}).prepare()


class ImportsTest(unittest.TestCase):
    def test_the_campaign_has_no_circle(self):
        sources = {".".join(path.relative_to(ROOT).with_suffix("").parts): path.read_text()
                   for path in ROOT.glob("harness/campaign/**/*.py")}
        self.assertIn("harness.campaign.store", sources)
        sort(sources)

    def test_a_circle_through_a_function_is_found(self):
        with self.assertRaises(graphlib.CycleError):
            sort({"p.a": "from p.b import x", "p.b": "def f():\n  from p import a"})


if __name__ == "__main__":
    unittest.main()

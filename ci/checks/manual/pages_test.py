"""The checks of the manual that need no program."""

import pathlib
import re
import subprocess
import tempfile
import unittest

from ci.checks.manual import blocks, links, pages, prose
from ci.refreshing import fuzz_page
from harness.support.paths import ROOT


def git(*words):
    return subprocess.run(("git", *words), cwd=ROOT, text=True, check=True,
                          stdout=subprocess.PIPE).stdout.splitlines()


class ManualTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.pages = pages.manual(ROOT)
        self.readme = (ROOT / "README.md").read_text()

    def assert_none(self, errors):
        self.assertFalse(errors, "\n" + "\n".join(errors))

    def test_every_document_is_part_of_the_manual(self):
        self.assertEqual(sorted(git("ls-files", "*.md")),
                         sorted(page.path for page in self.pages))

    def test_the_readme_links_every_page(self):
        self.assert_none([page.path for page in self.pages[1:]
                          if f"]({page.path})" not in self.readme])

    def test_links_resolve(self):
        self.assert_none([error for page in self.pages
                          for error in links.errors(ROOT, page)])

    def test_pages_named_in_the_code_exist(self):
        mentions = git("grep", "-IoE", r"\bdocs/[A-Za-z/-]+\.md", "--", ".",
                       ":!*_test.py")
        self.assert_none([mention for mention in mentions
                          if not (ROOT / mention.split(":")[-1]).is_file()])

    def test_every_block_has_a_class_and_excerpts_match(self):
        self.assert_none([error for page in self.pages
                          for error in blocks.errors(ROOT, page)])

    def test_prose_uses_standard_terms(self):
        self.assert_none([error for page in self.pages
                          for error in prose.errors(page)])

    def test_the_page_of_fuzz_targets_is_current_and_lists_every_corpus(self):
        text = (ROOT / fuzz_page.PAGE).read_text()
        self.assertEqual(text, fuzz_page.render(), "run ci/refresh")
        self.assertEqual(
            set(re.findall(r"\| `(\w+)_fuzz`", text)),
            {path.split("/")[2] for path in git("ls-files", "corpus/fuzz")})


class ChecksTest(unittest.TestCase):
    """Each check accepts a good page and rejects a bad one."""

    def errors(self, text):
        with tempfile.TemporaryDirectory() as scratch:
            root = pathlib.Path(scratch)
            (root / "a.cc").write_text("int a;  // Old.\n\n  int b;\nint c;\n")
            (root / "page.md").write_text(text)
            page = pages.parse("page.md", text)
            return [*blocks.errors(root, page), *links.errors(root, page),
                    *prose.errors(page)]

    def test_good_pages_pass(self):
        for text in ("```cpp file=a.cc\n// New.\nint a;\nint b;\n```",
                     "```cpp file=a.cc\nint a;\n// ...\nint c;\n```",
                     "```csv save=x\n1\n```\n```sh\ncat x\n```\n"
                     "```text output\n1\n```",
                     "<!-- not run: needs root -->\n```sh manual\nid\n```",
                     "# The `b`: c\n[x](#the-b-c) [y](a.cc) [z](https://x)",
                     "The driver has `drive`, and room\nfor more."):
            with self.subTest(text):
                self.assertEqual(self.errors(text), [])

    def test_bad_pages_fail(self):
        for text, error in (
            ("```cpp\nint a;\n```", "no test covers `cpp`"),
            ("Text.\n\n    ci/test\n", "page.md:3: use a fenced block"),
            ("```cpp file=a.cc\nint a;\nint c;\n```", "not an excerpt"),
            ("```cpp file=a.cc\n// ...\n```", "not an excerpt"),
            ("```cpp file=b.cc\nint a;\n```", "b.cc does not exist"),
            ("```csv save=x\n1\n```", "no later command"),
            ("```text output\n1\n```", "must follow"),
            ("```sh manual\nid\n```", "not run: REASON"),
            ("```text format\nci/test\n```", "commands belong"),
            ("[x](b.md)", "b.md does not exist"),
            ("# A\n[x](page.md#b)", "no heading #b"),
            ("\nNothing fell.", "page.md:2: instead of 'fell'"),
        ):
            with self.subTest(text):
                [found] = self.errors(text)
                self.assertIn(error, found)

    def test_an_open_fence_is_an_error(self):
        with self.assertRaisesRegex(ValueError, "page.md:1"):
            self.errors("```sh\nls\n")

    def test_output_matches_in_order_with_any_numbers(self):
        block = pages.Block("", "text output", "",
                            ["3 runs in ...", "...", "no violation"])
        self.assertIsNone(blocks.missing_output(
            block, "1.5M   runs in 2 s\nmore\nno violation\n"))
        self.assertEqual(
            blocks.missing_output(block, "no violation\n3 runs in 2 s\n"),
            "no violation")


if __name__ == "__main__":
    unittest.main()

"""build_subject edits copies, and refuses what it cannot build. These tests need no new Go."""

import pathlib
import re
import subprocess
import tempfile
import unittest

from harness.subject.kits.go.builder import lab, overlay

KIT = overlay.HERE.parent
EXAMPLE = KIT / "threads/example"


class FolderCase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))


class Overlay(FolderCase):
    def setUp(self):
        super().setUp()
        for name, old, _ in overlay.EDITS:
            (self.folder / "src" / name).parent.mkdir(parents=True, exist_ok=True)
            with (self.folder / "src" / name).open("a") as file:
                print(old, file=file)

    def test_every_edit_is_made_in_a_copy_and_keeps_the_line_numbers(self):
        copies = overlay.edited_sources(self.folder)
        for name, _, new in overlay.EDITS:
            path = self.folder / "src" / name
            self.assertIn(new, copies[path])
            self.assertNotEqual(path.read_text(), copies[path])
            self.assertEqual(path.read_text().count("\n"), copies[path].count("\n"))

    def test_a_missing_or_ambiguous_text_is_refused(self):
        for name, old, _ in overlay.EDITS:
            path = self.folder / "src" / name
            text = path.read_text()
            for count in (0, 2):
                path.write_text(text.replace(old, old * count))
                with self.assertRaisesRegex(overlay.BuildError, re.escape(f"{old!r} {count} times")):
                    overlay.edited_sources(self.folder)
            path.write_text(text)


class Lab(unittest.TestCase):
    def test_the_hooks_go_into_the_packages_that_have_the_types(self):
        own = sorted(EXAMPLE.glob("lab/*.go"))
        imported = [EXAMPLE / "labrpc/labrpc.go", EXAMPLE / "tester1/persister.go"]
        edited = lab.edited_sources(own, [*imported, EXAMPLE / "raftapi/raftapi.go"])
        self.assertEqual(sorted(edited), imported)
        self.assertEqual(edited[imported[0]].count(") Call("), 1)
        self.assertIn("defer p.RaftproofSaved()", edited[imported[1]])
        with self.assertRaisesRegex(overlay.BuildError, "lab's type Persister"):
            lab.edited_sources(own, imported[:1])
        with self.assertRaisesRegex(overlay.BuildError, "no function Make"):
            lab.edited_sources(EXAMPLE.glob("raft/*.go"), imported)


class Command(FolderCase):
    def refusal(self, *arguments):
        done = subprocess.run((KIT / "build_subject", "-o", self.folder / "subject", *arguments),
                              text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertFalse((self.folder / "subject").exists())
        return done.stderr

    def test_another_go_is_refused(self):
        go = self.folder / "go"
        for version in "1.19.8", "1.260", "1.27.0":
            go.write_text(f"#!/bin/sh\necho go version go{version} linux/amd64\n")
            go.chmod(0o755)
            self.assertRegex(self.refusal(EXAMPLE / "lab", "--go", go),
                             f"(?s)supports only Go 1.26, but .*go{version}.*GOTOOLCHAIN=go1.26")
        self.assertIn("needs Go 1.26", self.refusal(EXAMPLE / "lab", "--go", self.folder / "none"))

    def test_a_folder_without_go_files_is_refused(self):
        self.assertIn("no folder with Go files", self.refusal(self.folder))

    def test_the_adapter_of_the_example_is_short(self):
        self.assertLessEqual(len((EXAMPLE / "adapter/main.go").read_text().splitlines()), 40)


if __name__ == "__main__":
    unittest.main()

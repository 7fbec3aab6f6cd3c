"""The overlay edits a matching Go, and refuses any other."""

import contextlib
import io
import json
import pathlib
import tempfile
import unittest

from harness.subject.adapters.hashicorp import overlay


class Overlay(unittest.TestCase):
    def setUp(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.source, self.out = folder / "go/src", folder / "out"
        for name, old, _ in overlay.EDITS:
            (self.source / name).parent.mkdir(parents=True, exist_ok=True)
            with (self.source / name).open("a") as file:
                print(old, file=file)

    def generate(self):
        with contextlib.redirect_stderr(io.StringIO()) as errors:
            code = overlay.main([str(self.source.parent), str(self.out)])
        return code, errors.getvalue()

    def test_every_edit_is_made_in_a_copy(self):
        self.assertEqual(self.generate(), (0, ""))
        copies = json.loads((self.out / "overlay.json").read_text())["Replace"]
        for name, old, new in overlay.EDITS:
            self.assertIn(old, (self.source / name).read_text())
            if new is not None:
                text = pathlib.Path(copies[str(self.source / name)]).read_text()
                self.assertIn(new, text)
                self.assertNotIn(old, text)

    def test_a_missing_or_ambiguous_text_is_refused(self):
        for name, old, _ in overlay.EDITS:
            text = (self.source / name).read_text()
            for count in (0, 2):
                (self.source / name).write_text(text.replace(old, old * count))
                code, errors = self.generate()
                self.assertEqual(code, 2)
                self.assertIn(f"{name} has '{old}' {count} times", errors)
            (self.source / name).write_text(text)
        self.assertFalse(self.out.exists())

    def test_a_missing_file_is_refused(self):
        (self.source / "runtime/synctest.go").unlink()
        code, errors = self.generate()
        self.assertEqual(code, 2)
        self.assertRegex(errors, "does not fit the Go in .*synctest.go is missing")


if __name__ == "__main__":
    unittest.main()

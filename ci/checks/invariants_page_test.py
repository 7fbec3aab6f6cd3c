"""docs/invariants.md is what the program named in the argument prints."""

import difflib
import subprocess
import sys

from harness.support.paths import ROOT

PAGE = "docs/invariants.md"


def main():
    generated = subprocess.check_output(sys.argv[1], encoding="utf-8")
    stored = (ROOT / PAGE).read_text(encoding="utf-8")
    if stored != generated:
        lines = (text.splitlines(keepends=True) for text in (stored, generated))
        sys.stdout.writelines(difflib.unified_diff(*lines, PAGE, "generated"))
        sys.exit(
            f"{PAGE} is out of date. To regenerate it, run:\n"
            f"  bazel run //invariants:print_manual > {PAGE}"
        )


if __name__ == "__main__":
    main()

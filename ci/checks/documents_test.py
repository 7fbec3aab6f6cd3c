"""Checks that the paths named in the documents exist, and that no file has
merge conflict markers.
"""

import re
import subprocess
import sys

from ci.checks.root_argument import root_argument

HOUSES = ("raft", "harness", "invariants", "corpus", "ci")
CODE = re.compile(r"^```(?s:(.+?))^```$|`([^`\n]+)`", re.MULTILINE)
PATH = re.compile(r"(?<![\w/.:@-])(?:%s)/(?!\S*\*)[\w./-]*\w" % "|".join(HOUSES))
MARK = re.compile(r"^(?:<{7}|>{7})(?: |$)", re.MULTILINE)


def named(text):
    """The paths of the project in the code of a document."""
    for match in CODE.finditer(text):
        yield from PATH.findall(match.group(1) or match.group(2))


def missing(text, there):
    # A name may be the beginning of several: `raft/driver` is two files.
    return sorted({path for path in named(text)
                   if not any(file == path or file.startswith((path + "/",
                                                               path + "."))
                              for file in there)})


PLANTED = [
    ("`ci/test` and `raft/a.h`\n```sh\nci/test --all\n```\n", []),
    ("see `raft/b.h`, not raft/c.h", ["raft/b.h"]),
    ("```sh\nci/tests\n```\n", ["ci/tests"]),
    ("`bazel run //raft/x` or `/usr/ci/y` or `raft/a`", []),
]


def main():
    root = root_argument(__doc__)
    for text, expected in PLANTED:
        found = missing(text, ["ci/test", "raft/a.h"])
        if found != expected:
            sys.exit(f"self-test: expected {expected}, got {found}, in: {text}")
    if not MARK.search("a\n<<<<<<< HEAD\n") or MARK.search("a\n<<<<<<<<\n"):
        sys.exit("self-test: conflict markers are not recognized")
    there = subprocess.run(("git", "ls-files"), cwd=root, text=True, check=True,
                           stdout=subprocess.PIPE).stdout.splitlines()
    documents = [path for path in there if path.endswith(".md")]
    if len(documents) < 4:
        sys.exit(f"found only {len(documents)} documents, expected at least 4")
    wrong = [f"{path}: {name} does not exist" for path in documents
             for name in missing((root / path).read_text(), there)]
    for path in there:
        file = root / path
        if file.is_file() and MARK.search(file.read_text(errors="replace")):
            wrong.append(f"{path}: contains merge conflict markers")
    print("\n".join(wrong) or f"{len(documents)} documents checked")
    sys.exit(bool(wrong))


if __name__ == "__main__":
    main()

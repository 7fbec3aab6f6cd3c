"""Python imports this at the start of a Bazel test (ci/bazel/python.bzl).

It applies --test_filter to unittest, and refuses to open a file of the checkout
that the test does not declare: Bazel would cache a result that depends on it.
"""

import os
import sys

import checkout_files as files  # type: ignore[import]

DECLARED = os.environ.get("RAFTPROOF_TEST_READS", " ".join(files.KINDS)).split()


def refuse_undeclared(event: str, arguments: "tuple[object, ...]") -> None:
    if event != "open" or not (path := str(arguments[0])).startswith(files.ROOT + "/"):
        return
    path = path[len(files.ROOT) + 1:]
    if (kind := files.kind_of(path)) not in DECLARED and not path.startswith(files.GENERATED):
        raise RuntimeError(f'the test reads {path}: add "{kind}" to `reads` in its BUILD file')


# A test may run another test program and expect it to crash. Bazel would take
# the file that it leaves for this test's own.
os.environ.pop("TEST_PREMATURE_EXIT_FILE", None)
if len(DECLARED) < len(files.KINDS):
    sys.addaudithook(refuse_undeclared)
if os.environ.get("TESTBRIDGE_TEST_ONLY"):
    import runpy
    runpy.run_path(f"{files.ROOT}/harness/support/case_filter.py")["apply_to_unittest"]()

"""Optimizes our libraries in the `fastbuild` of another workspace or module.

An unoptimized simulator is many times slower. In Raftproof itself, .bazelrc
sets the level.
"""

load("@rules_cc//cc:defs.bzl", plain_cc_library = "cc_library")

# Whether Raftproof is the root workspace or module.
IS_ROOT = not Label("//ci/bazel").workspace_root

def cc_library(**attributes):
    """The ordinary rule, with those options before its own `copts`."""
    if not IS_ROOT:
        attributes["copts"] = select({
            "//ci/bazel:fastbuild": ["-O1"],
            "//conditions:default": [],
        }) + attributes.get("copts", [])
    plain_cc_library(**attributes)

"""The `copts` with which a BUILD file departs from a configuration's level.

Optimizing is half of a build, so only code that runs for long gets all of it.
The lists can be added. They select on our own toolchains, and so do not reach
another workspace. See docs/contributing/build-time.md.
"""

load("@rules_cc//cc:defs.bzl", plain_cc_library = "cc_library")

# Whether Raftproof is the root workspace or module.
_IS_ROOT = not Label("//ci/bazel").workspace_root

def _by_toolchain(otherwise = [], **copts):
    """The keywords are names in toolchains.bzl."""
    return select(dict(
        [("//ci/bazel:" + name, options) for name, options in copts.items()] +
        [("//conditions:default", otherwise if _IS_ROOT else [])],
    ))

_O0 = ["-O0"]

# The linker keeps one copy of each template. With the marker, compiler.sh keeps
# a file's unoptimized copies from replacing those of the optimized code.
_O0_IN_OPT = _O0 + ["-DRAFTPROOF_KEEP_TEMPLATES_LOCAL", "-U_FORTIFY_SOURCE", "-fno-lto"]

# The tests spend less time in this code than the compiler would.
DEFAULT_O0 = _by_toolchain(clang = _O0)

# A campaign runs this code once, or only after a violation.
OPT_O0 = _by_toolchain(clang_opt = _O0_IN_OPT)

# A campaign runs this code for each run, but not for each action.
OPT_O1 = _by_toolchain(clang_opt = ["-O1", "-fno-lto"], clang_fuzz_cluster = ["-O1"])

# The linker's pass at -O2 makes this code as fast as two such passes.
OPT_AT_LINK_TIME = _by_toolchain(clang_opt = ["-O1"])

# The sanitizers' checks make the core's small functions look too large to inline.
FUZZ_INLINED = _by_toolchain(clang_fuzz_cluster = ["-mllvm=-inline-threshold=600"])

# For a test's own code.
TEST = _by_toolchain(["-O0"], clang = _O0)

# For the files that use CLI11, which compiler.sh precompiles for this marker.
_CLI11 = ["-DRAFTPROOF_USES_CLI11"]
COMMAND = _by_toolchain(
    ["-O0"] + _CLI11,
    clang = _O0 + _CLI11,
    clang_hunt = _O0_IN_OPT + _CLI11,
    clang_opt = _O0_IN_OPT + _CLI11,
)

def cc_library(copts = [], **attributes):
    """The ordinary rule, but optimized also in the `fastbuild` of another workspace.

    An unoptimized simulator is many times slower.
    """
    if not _IS_ROOT:
        copts = copts + select({"//ci/bazel:fastbuild": ["-O1"], "//conditions:default": []})
    plain_cc_library(copts = copts, **attributes)

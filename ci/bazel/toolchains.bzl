"""The project's C++ toolchains. Only a build of Raftproof itself uses them.

.bazelrc selects one with --define=toolchain=NAME. Bazel makes only that one.
"""

load("//ci/bazel:compiler.bzl", "compiler")
load("//ci/bazel:tools.bzl", "CLANG", "GCC")

_DEFAULT = "clang"

# A precompiled header gets the options of such a file with such `copts`. The
# files need not exist.
_LIBRARY = "raft/core/a.cc"
_HARNESS = "harness/world/a.cc"
_O0 = _LIBRARY + " -O0"
_O0_IN_OPT = _O0 + " -U_FORTIFY_SOURCE"
_FOR_TESTS = {"commands": [_O0], "sources": [_LIBRARY, _O0], "tests": [_O0]}

def _clang(config, precompiled, **attributes):
    return dict(attributes, config = config, precompiled = precompiled, programs = CLANG)

# The attributes of each `compiler`.
_TOOLCHAINS = {
    "clang": _clang("", _FOR_TESTS),
    "clang_asan": _clang("asan", _FOR_TESTS),
    "clang_fuzz": _clang("fuzz", {"sources": [_LIBRARY]}),
    "clang_fuzz_cluster": _clang(
        "fuzz-cluster",
        {"sources": [_LIBRARY, _HARNESS]},
        checks_formats = False,
        ignorelist = Label("//ci/bazel:outside_the_library.txt"),
    ),
    "clang_fuzz_fast": _clang("fuzz-fast", {"sources": [_LIBRARY, _HARNESS]}),
    "clang_hunt": _clang(
        "hunt",
        {"commands": [_O0_IN_OPT], "sources": [_LIBRARY]},
        checks_formats = False,
    ),
    "clang_install": _clang("install", {"sources": [_LIBRARY]}),
    "clang_libcxx": _clang("libc++", {}, flags = ["-stdlib=libc++"]),
    "clang_opt": _clang(
        "opt",
        {"commands": [_O0_IN_OPT], "sources": [_LIBRARY, _O0_IN_OPT]},
        checks_formats = False,
    ),
    # ci/oss-fuzz/build.sh adds options that no precompiled header would fit.
    "clang_oss_fuzz": _clang("", {}),
    "clang_strict": _clang("strict", _FOR_TESTS, checks_layering = True),
    "clang_tsan": _clang("tsan", _FOR_TESTS),
    # Without precompiled headers, so a missing #include fails here.
    "gcc": {"programs": GCC},
}

_SELECTION = """
package(default_visibility = ["//visibility:public"])

NAMES = %r

[config_setting(name = name, define_values = {"toolchain": name}) for name in NAMES]

[alias(
    name = alias_name,
    actual = select(dict(
        [(name, "@" + name + target) for name in NAMES] +
        [("//conditions:default", "@%s" + target)],
    )),
) for alias_name, target in [("cc", "//:cc"), ("suite", "//:toolchain")]]

toolchain(
    name = "toolchain",
    toolchain = ":cc",
    toolchain_type = "@bazel_tools//tools/cpp:toolchain_type",
)
"""

def _selection_impl(ctx):
    ctx.file("BUILD.bazel", _SELECTION % (_TOOLCHAINS.keys(), _DEFAULT))

_selection = repository_rule(implementation = _selection_impl)

def toolchains():
    """Declares a repository for each, and @raftproof_toolchains, which selects one."""
    for name, attributes in _TOOLCHAINS.items():
        compiler(name = name, **attributes)
    _selection(name = "raftproof_toolchains")

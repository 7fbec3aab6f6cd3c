"""Every external repository of WORKSPACE. Nothing is downloaded."""

load("//ci/bazel:compiler.bzl", "compiler")
load("//ci/bazel:libraries.bzl", "system_libraries")
load("//ci/bazel:rule_sets.bzl", "rule_sets")
load("//ci/bazel:tools.bzl", "CLANG", "GCC")

# With --compilation_mode=opt Bazel leaves -fPIC out of what programs are made of.
_OPTIMIZED = "-O2 -D_FORTIFY_SOURCE=1 -DNDEBUG -fno-stack-protector -U_GLIBCXX_ASSERTIONS"
_ASAN = " -fsanitize=address,undefined -fno-sanitize=vptr"
_FUZZER = " -fsanitize=fuzzer-no-link"

def _for_tests(flags):
    return {
        "commands": ["-O0 -fPIC " + flags],
        "sources": ["-O1 -fPIC " + flags, "-O0 -fPIC " + flags],
        "tests": ["-O0 -fPIC " + flags],
    }

# The precompiled headers of each clang toolchain. Their options must match
# those of the configurations in .bazelrc that use the toolchain.
_CLANG_TOOLCHAINS = {
    "clang": _for_tests(""),
    "clang_asan": _for_tests(_ASAN),
    "clang_fuzz": {"sources": ["-O2 -fPIC" + _FUZZER + _ASAN]},
    "clang_fuzz_fast": {"sources": [_OPTIMIZED + _FUZZER, _OPTIMIZED]},
    "clang_install": {"sources": ["-O2 -fPIC -D_FORTIFY_SOURCE=1 -DNDEBUG -U_GLIBCXX_ASSERTIONS"]},
    "clang_opt": {
        "commands": [_OPTIMIZED + " -O0 -U_FORTIFY_SOURCE"],
        "sources": [_OPTIMIZED, _OPTIMIZED + " -O0 -U_FORTIFY_SOURCE"],
    },
    "clang_strict": _for_tests("-fmodules-strict-decluse"),
    "clang_tsan": _for_tests("-fsanitize=thread"),
}

def debian_repositories():
    """Declares all of them, on Debian or with other installed packages."""
    rule_sets()
    system_libraries(proto_toolchain = True)
    for name, precompiled in _CLANG_TOOLCHAINS.items():
        compiler(
            name = name,
            checks_formats = name != "clang_opt",
            checks_layering = name == "clang_strict",
            favors_build_time = name == "clang",
            precompiled = precompiled,
            programs = CLANG,
        )
    compiler(
        name = "clang_fuzz_cluster",
        checks_formats = False,
        ignorelist = Label("//ci/bazel:outside_the_library.txt"),
        local_templates_at = "-O*",
        precompiled = {"sources": [
            "-O2 -fPIC -fno-stack-protector" + _FUZZER + _ASAN,
            "-O2 -fPIC -fno-stack-protector -U_GLIBCXX_ASSERTIONS" + _ASAN,
        ]},
        programs = CLANG,
    )
    compiler(name = "clang_libcxx", flags = ["-stdlib=libc++"], programs = CLANG)

    # Without precompiled headers, so a missing #include fails here.
    compiler(name = "gcc", programs = GCC)

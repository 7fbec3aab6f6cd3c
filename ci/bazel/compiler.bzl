"""Compilers, and headers that they need to read only once.

Reading the headers of the standard library, fmt, GoogleTest and RapidCheck takes
most of the time in which a file is compiled. So clang has them precompiled: a
cold build takes half as long. What a file includes it must still say, since gcc
has none.
"""

load("@bazel_tools//tools/cpp:cc_configure.bzl", "cc_autoconf_impl")

_SOURCES = [
    "fmt/format.h",
    "fmt/ranges.h",
    "algorithm",
    "array",
    "atomic",
    "charconv",
    "chrono",
    "condition_variable",
    "deque",
    "expected",
    "filesystem",
    "fstream",
    "functional",
    "iostream",
    "map",
    "memory",
    "mutex",
    "numeric",
    "optional",
    "queue",
    "random",
    "set",
    "span",
    "sstream",
    "string",
    "string_view",
    "thread",
    "tuple",
    "unordered_map",
    "unordered_set",
    "utility",
    "variant",
    "vector",
]

_HEADERS = {
    "sources": _SOURCES,
    "tests": ["gtest/gtest.h", "rapidcheck/gtest.h"] + _SOURCES,
}

# Whatever changes the meaning of a header must be the same where it is used: what
# Bazel's toolchain says, and .bazelrc of all configurations.
_FLAGS = " ".join([
    "-U_FORTIFY_SOURCE",
    "-fstack-protector",
    "-fno-omit-frame-pointer",
    "-std=c++23",
    "-D_GLIBCXX_ASSERTIONS",
    "-Wno-builtin-macro-redefined",
] + [
    "-D__%s__='\"redacted\"'" % name
    for name in ["DATE", "TIMESTAMP", "TIME"]
])

# In the root directory, since the compiler notes where it was: so the same bytes
# come out wherever this repository is, and caches hold.
_PRECOMPILE = """
mkdir -p {header}.gch
(cd / && {compiler} {flags} -fpch-instantiate-templates -x c++-header - \
  -o "$OLDPWD/{header}.gch/{number}" < "$OLDPWD/{header}") &
"""

def _precompile(ctx, compiler):
    commands = []
    for name, headers in _HEADERS.items():
        header = "extra_tools/%s.h" % name
        ctx.file(header, "".join(["#include <%s>\n" % h for h in headers]))
        for number, flags in enumerate(ctx.attr.precompiled):
            commands.append(_PRECOMPILE.format(
                compiler = compiler,
                flags = _FLAGS + " " + flags,
                header = header,
                number = number,
            ))
    made = ctx.execute(["bash", "-c", "".join(commands + ["wait"])])
    if made.stderr:
        fail("%s cannot precompile headers: %s" % (compiler, made.stderr))

def _compiler_impl(ctx):
    path = ctx.which(ctx.attr.compiler)
    if not path:
        fail("%s is missing: run ci/setup" % ctx.attr.compiler)
    cc_autoconf_impl(ctx, {"gcc": str(path)})
    if not ctx.attr.precompiled:
        return
    _precompile(ctx, path)

    # What lies in this folder is there whenever something is compiled.
    wrapper = "extra_tools/compiler.sh"
    ctx.template(wrapper, ctx.attr._wrapper, {"%{compiler}": str(path)})
    build = ctx.read("BUILD")
    found = '"gcc": "%s"' % path
    if found not in build:
        fail("Bazel's toolchain has no line " + found)
    ctx.file("BUILD", build.replace(found, '"gcc": "%s"' % wrapper))

# The toolchain that Bazel would find by itself if this were the only compiler.
compiler = repository_rule(
    implementation = _compiler_impl,
    attrs = {
        "compiler": attr.string(mandatory = True),
        "precompiled": attr.string_list(
            doc = "the options with which headers are precompiled",
        ),
        "_wrapper": attr.label(default = "//ci/bazel:compiler.sh"),
    },
    configure = True,
    environ = ["PATH"],
)

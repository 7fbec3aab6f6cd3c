"""cc_folder: one library and globbed tests for the files of a package.

See docs/contributing/build-time.md.
"""

load("//ci/bazel:test_units.bzl", "cc_test")
load("//ci/bazel:units.bzl", "cc_library", "compile_as_units")

# A test that a cc_binary links with a mutant is still a test of its own.
_KINDS = ("cc_library", "cc_test", "_linked_test", "_unit_member")

def _listed(rules, kinds):
    """Returns the files that the rules of these kinds compile."""
    files = []
    for rule in rules:
        if rule["kind"] not in kinds:
            continue
        names = [rule["test_source"]] if "test_source" in rule else []
        sources = rule.get("library_srcs", rule.get("srcs"))
        if type(sources) in ("list", "tuple"):
            names += list(sources)

            # A library of headers alone only publishes a part of the folder.
            if sources or rule.get("testonly"):
                names += list(rule.get("library_hdrs", rule.get("hdrs", ())))
        files += [name.rpartition(":")[2] for name in names]
    return files

def cc_folder(
        name,
        deps = [],
        generated = [],
        private_hdrs = [],
        command_deps = [],
        test_deps = [],
        tests = {},
        exclude = [],
        apart = [],
        copts = []):
    """Declares rules for the C++ files that no earlier rule of the package lists.

    It must be the last rule of its BUILD file. Subfolders are included.
    Files named *_command.cc form the library `commands`. Each NAME_test.cc is a
    test. The rest is one library.

    Args:
      name: of the library.
      deps: of the library. The commands and the tests get them, too.
      generated: labels of generated sources of the library.
      private_hdrs: headers that only the library includes. They are not installed.
      command_deps: what only the commands need.
      test_deps: what only the tests need, besides GoogleTest.
      tests: attributes of tests, by name. The default size is small.
      exclude: glob patterns of files that are not built here.
      apart: see compile_as_units.
      copts: see compile_as_units.
    """
    rules = native.existing_rules().values()
    taken = _listed(rules, _KINDS + ("cc_binary",)) + exclude + ["**/*_test.cc"]
    commands = native.glob(["**/*_command.cc"], exclude = taken, allow_empty = True)
    command_hdrs = native.glob(["**/*_command.h", "commands.h"], exclude = taken, allow_empty = True)
    cc_library(
        name = name,
        srcs = native.glob(["**/*.cc"], exclude = taken + commands) + private_hdrs + generated,
        hdrs = native.glob(
            ["**/*.h", "**/*.inc"],
            exclude = taken + command_hdrs + private_hdrs,
            allow_empty = True,
        ),
        deps = deps,
    )
    deps = deps + [":" + name]
    if commands:
        cc_library(
            name = "commands",
            srcs = commands,
            hdrs = command_hdrs,
            deps = deps + command_deps,
        )
    unused = dict(tests)
    for source in native.glob(
        ["**/*_test.cc"],
        exclude = _listed(rules, _KINDS) + exclude,
        allow_empty = True,
    ):
        test = source.rpartition("/")[2][:-len(".cc")]
        cc_test(
            name = test,
            srcs = [source],
            deps = deps + test_deps + ["@googletest//:gtest_main"],
            **dict({"size": "small"}, **unused.pop(test, {}))
        )
    if unused:
        fail("cc_folder: there is no test " + ", ".join(unused))
    compile_as_units(apart = apart, copts = copts)

"""One test program per package in a unity build.

See docs/contributing/build-time.md.

Each test keeps its label, data, size and log. In a unity build it is a link to
the package's program, which runs only the test cases of the file that the link
is named after. Otherwise it is a link to a program of its own.
"""

load("@rules_cc//cc:defs.bzl", "cc_binary", plain_cc_test = "cc_test")
load("//ci/bazel:optimization.bzl", "TEST")

_DISABLED = "//ci/bazel:no_units"
_GTEST_MAIN = "@googletest//:gtest_main"
_UNIT = "unit_test"

# Attributes that affect how a test runs, but not how it is built.
_RUN_ATTRIBUTES = ["data", "shard_count", "size", "tags", "timeout"]

def _linked_test_impl(ctx):
    link = ctx.actions.declare_file(ctx.label.name)
    ctx.actions.symlink(output = link, target_file = ctx.executable.program, is_executable = True)
    runfiles = ctx.runfiles(files = ctx.files.data)
    for target in ctx.attr.data + [ctx.attr.program]:
        runfiles = runfiles.merge(target[DefaultInfo].default_runfiles)
    return [DefaultInfo(executable = link, runfiles = runfiles)]

_linked_test = rule(
    implementation = _linked_test_impl,
    attrs = {
        "data": attr.label_list(allow_files = True),
        "program": attr.label(executable = True, cfg = "target"),
        "test_deps": attr.string_list(doc = "read by declare_test_unit"),
        "test_source": attr.string(doc = "read by declare_test_unit"),
    },
    test = True,
)

def cc_test(name, srcs = [], deps = [], unit = True, **kwargs):
    """A cc_test that shares its package's test program in a unity build.

    A test qualifies if its only source is NAME.cc, in any subfolder, it uses
    GoogleTest's main, and it has no further attribute that affects the build.

    Args:
      name: as in cc_test.
      srcs: as in cc_test.
      deps: as in cc_test, without select().
      unit: False gives the test a program of its own in every build.
      **kwargs: as in cc_test.
    """
    files = [source.rpartition("/")[2] for source in srcs]
    if (not unit or files != [name + ".cc"] or _GTEST_MAIN not in deps or
        [key for key in kwargs if key not in _RUN_ATTRIBUTES]):
        plain_cc_test(name = name, srcs = srcs, copts = TEST, deps = deps, **kwargs)
        return
    cc_binary(
        name = name + "_alone",
        testonly = True,
        srcs = srcs,
        copts = TEST,
        tags = ["manual"],
        visibility = ["//visibility:private"],
        deps = deps,
    )
    _linked_test(
        name = name,
        program = select({
            _DISABLED: ":%s_alone" % name,
            "//conditions:default": ":" + _UNIT,
        }),
        test_deps = deps,
        test_source = srcs[0],
        **kwargs
    )

# Concatenates the files, and names each one's anonymous namespace after the
# file so that their local names do not clash. The last line is for unit_test_main.cc.
CONCATENATE = """
for file in $(SRCS); do
  printf '#line 1 "%s"\\n' "$$file"
  sed "s/^namespace {$$/namespace $$(basename "$$file" .cc) {/" "$$file"
done > $@
echo 'extern const char kUnitTestFiles[] = " $(SRCS) ";' >> $@
"""

def declare_test_unit(rules, normalize):
    """Declares the package's test program, if any of `rules` needs it.

    Args:
      rules: the result of native.existing_rules().
      normalize: a function that returns one spelling for each label.
    """
    tests = [rule for rule in rules.values() if rule["kind"] == "_linked_test"]
    if not tests:
        return
    deps = {normalize(dep): True for test in tests for dep in test["test_deps"]}
    deps.pop(normalize(_GTEST_MAIN))
    native.genrule(
        name = _UNIT + "_source",
        testonly = True,
        srcs = [test["test_source"] for test in tests],
        outs = [_UNIT + ".cc"],
        cmd = CONCATENATE,
        tags = ["manual"],
        visibility = ["//visibility:private"],
    )
    cc_binary(
        name = _UNIT,
        testonly = True,
        srcs = [_UNIT + ".cc"],
        copts = TEST,
        tags = ["manual"],
        visibility = ["//visibility:private"],
        deps = sorted(deps) + ["//ci/bazel:unit_test_main"],
    )

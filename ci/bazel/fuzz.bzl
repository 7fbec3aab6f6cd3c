"""fuzz_target: one property, checked on bytes that libFuzzer chooses."""

load("@rules_cc//cc:defs.bzl", "cc_test")
load("//ci/bazel:optimization.bzl", "DEFAULT_O0")

# The target_compatible_with of a target that always links libFuzzer.
BRINGS_LIBFUZZER = select({
    "//harness/fuzz:clang": [],
    "//conditions:default": ["//harness/fuzz:other_libfuzzer"],
})

def fuzz_target(name, srcs, deps = [], size = "small", tags = [], checks = "", kind = "component", **kwargs):
    """A test that replays a corpus; under --config=fuzz a libFuzzer binary.

    The corpus of `wire_fuzz` is corpus/fuzz/wire/: every file in it is one
    input. An empty corpus fails the test. To fuzz:

        bazel build --config=fuzz //raft/wire:wire_fuzz
        $(bazel info --config=fuzz bazel-bin)/raft/wire/wire_fuzz DIRECTORY

    Args:
      name: ends in `_fuzz`.
      srcs: define LLVMFuzzerTestOneInput, and no main.
      deps: what srcs include.
      size: of the test that replays.
      tags: `fuzz` and the kind are added.
      checks: the property, in one sentence for docs/fuzz-targets.md.
      kind: `component`, or for a target whose inputs are schedules of whole
        clusters, `core_cluster` or `node_cluster`. Those have their own build
        configurations and libFuzzer options.
      **kwargs: passed to cc_test.
    """
    if not name.endswith("_fuzz"):
        fail("a fuzz target's name ends in _fuzz: " + name)
    if kind not in ("component", "core_cluster", "node_cluster"):
        fail("%s: unknown kind %s" % (name, kind))
    corpus = "corpus/fuzz/" + name[:-len("_fuzz")]
    fuzzing = "//ci/bazel:fuzzing"
    cc_test(
        name = name,
        size = size,
        srcs = srcs,
        args = select({
            fuzzing: ["-runs=0", corpus],
            "//conditions:default": [corpus],
        }),
        copts = DEFAULT_O0,
        data = ["//corpus:" + name],
        linkopts = select({
            fuzzing: ["-fsanitize=fuzzer"],
            "//conditions:default": [],
        }),
        tags = tags + ["fuzz", kind],
        deps = deps + select({
            fuzzing: [],
            "//ci/bazel:clang_oss_fuzz": [],
            "//conditions:default": ["//ci/bazel:replay_main"],
        }),
        **kwargs
    )

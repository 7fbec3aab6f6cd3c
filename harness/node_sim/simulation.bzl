"""raft_simulation: tests a raft::StateMachine on simulated nodes.

docs/testing-your-state-machine.md is the guide.
"""

load("@rules_cc//cc:defs.bzl", "cc_binary", "cc_library", "cc_test")

# The mutator of schedules makes no use of comparisons.
_COVERAGE = ["-fsanitize=fuzzer-no-link", "-fno-sanitize-coverage=trace-cmp,stack-depth"]
_NO_FAKE_STACKS = ["-fsanitize-address-use-after-return=never"]

_TEST_ATTRIBUTES = ["args", "env", "env_inherit", "flaky", "local", "shard_count", "timeout"]

def _label(name):
    return Label("//harness/node_sim:" + name)

def _trace_arguments(traces):
    """A new trace belongs beside the first one, or else in the package's traces/."""
    is_file = traces and type(traces[0]) == "string" and not traces[0].startswith((":", "//", "@"))
    folder = traces[0].rpartition("/")[0] if is_file else "traces"
    keep_in = "/".join([part for part in (native.package_name(), folder) if part]) or "."
    listed = ["--traces"] + ["$(rootpaths %s)" % trace for trace in traces] if traces else []
    return listed + ["--keep-in='%s'" % keep_in]

def raft_simulation(name, srcs, deps = [], runs = 200, size = "medium", rapidcheck = False, sanitizers = [], traces = [], **kwargs):
    """Declares three targets for the workload of harness::SimulatedWorkload.

    NAME is a program with the commands run, explore, replay, minimize and view.
    NAME_test replays `traces`, and runs `runs` simulations. NAME_fuzz is a
    libFuzzer target, which needs clang and takes its coverage from `srcs` and
    the coverage goals.

    Args:
      name: the name of the program.
      srcs: sources that define harness::SimulatedWorkload.
      deps: what `srcs` need besides the simulator.
      runs: the number of runs of the test.
      size: the size of the test.
      rapidcheck: adds that command to the program, which then needs RapidCheck.
      sanitizers: such as ["address", "undefined"]. They check `srcs` in all
        three targets, but not the simulator.
      traces: regression traces, each of which must pass.
      **kwargs: attributes of the test, such as `timeout`, `shard_count`, `args`
        and `env`, or else of all targets, such as `visibility` and `data`.
    """
    tags = kwargs.pop("tags", [])
    of_test = {key: kwargs.pop(key) for key in _TEST_ATTRIBUTES if key in kwargs}
    of_test["args"] = [str(runs)] + _trace_arguments(traces) + of_test.get("args", [])
    of_test["data"] = kwargs.get("data", []) + traces
    sanitize = ["-fsanitize=" + ",".join(sanitizers)] if sanitizers else []
    if sanitizers:
        # The C driver, with which Bazel links, lacks the runtime of the vptr check.
        checks = ["-fno-sanitize=vptr", "-fno-sanitize-recover=all"]
        kwargs["copts"] = kwargs.get("copts", []) + sanitize + checks
    cc_library(
        name = name + "_workload",
        srcs = srcs,
        linkopts = sanitize,
        tags = tags,
        deps = deps + [_label("simulator")],
        **kwargs
    )
    workload = [":%s_workload" % name, _label("simulator")]

    # Linkers other than lld need a main function before the workload that it calls.
    main = Label("//harness/node_sim/rapidcheck") if rapidcheck else _label("program_main")
    cc_binary(
        name = name,
        srcs = [_label("rapidcheck_main.cc")] if rapidcheck else [],
        tags = tags,
        deps = [main] + workload,
        **kwargs
    )
    cc_test(
        name = name + "_test",
        size = size,
        tags = tags,
        deps = [_label("test_main")] + workload + [Label("//ci/bazel:premature_exit")],
        **dict(kwargs, **of_test)
    )

    copts = kwargs.pop("copts", [])

    # Only clang has libFuzzer, so a wildcard does not build it.
    cc_binary(
        name = name + "_fuzz",
        srcs = srcs,
        copts = copts + _COVERAGE + (_NO_FAKE_STACKS if "address" in sanitizers else []),
        linkopts = ["-fsanitize=fuzzer"] + sanitize,
        tags = tags + ["manual"],
        deps = [_label("fuzz_main")] + deps + [_label("simulator")],
        **kwargs
    )

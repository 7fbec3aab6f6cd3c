"""The table of engines, which campaigns, coverage, ci/hunt and ci/fuzz share.

To add an engine, derive a class from engine.Engine and give it a row in `rows`.
"""

import dataclasses
import enum
import pathlib
from collections.abc import Callable, Iterable, Mapping, Sequence

from harness.campaign import build as builds
from harness.campaign.engines import (
    afl,
    declared_properties,
    properties,
    targets,
)
from harness.campaign.engines.engine import Engine
from harness.campaign.engines.fuzzers import Fuzzer
from harness.campaign.engines.models import EXPLORE, Explorer, stored_models
from harness.campaign.engines.strategies import (
    CALLS,
    GUIDED,
    MIXED,
    NODE,
    ONLY,
    SERVER,
    CallsStrategy,
    GuidedStrategy,
    NodeStrategy,
    ServerStrategy,
    Strategy,
    backend_for,
    strategies_of,
)
from harness.campaign.engines.unit_properties import UnitProperties
from harness.campaign.program import Program
from harness.campaign.shares import WEIGHTS
from harness.campaign.store import Store
from harness.support.installation import HAS_CHECKOUT, needs_checkout

# Names of groups of engines.
STRATEGIES = "strategies"
FUZZ = "fuzz"  # All targets, with sanitizers.
LIN = "lin"
ALL = "all"  # Those of `distinct` that the program and the installation can run.
LIN_TARGETS = ("lin_fuzz", "conflict_fuzz", "history_fuzz")


class Unknown(Exception):
    """Why the requested engines cannot run, in one line."""


class Use(enum.Enum):
    """When a campaign without --engines runs an engine."""
    ALWAYS = enum.auto()
    LONG = enum.auto()  # In a campaign of 10 minutes or more; `server` also if it is built.
    NEVER = enum.auto()


@dataclasses.dataclass
class Context:
    """The inputs of engines. An engine without a store keeps no results."""
    program: Program | None = None
    store: Store | None = None
    run_options: Sequence[str] = ()  # For `raftproof run`.
    fuzz_flags: Sequence[str] = ()  # For libFuzzer.
    # The programs other than `raftproof`: fuzz targets by engine, and tests by label.
    binaries: Mapping[str, pathlib.Path] = dataclasses.field(
        default_factory=dict)
    large_models: bool = False  # For the model checker, after the small ones.


@dataclasses.dataclass(frozen=True)
class Row:
    name: str
    factory: Callable[[str, Context], Engine]
    use: Use
    groups: tuple[str, ...] = ()
    label: str = ""  # The Bazel label of a fuzz target.
    tests_subjects: bool = False
    runs_tests: bool = False  # Its programs are unit tests.

    @property
    def has_programs(self) -> bool:
        """Whether it needs a build besides that of `raftproof`."""
        return bool(self.label) or self.runs_tests

    def test_labels(self) -> list[str]:
        """Raises Refused."""
        return declared_properties.labels_of(self.name) if self.runs_tests else []

    def make(self, context: Context) -> Engine:
        return self.factory(self.name, context)


Table = dict[str, Row]


def strategy(name: str, context: Context) -> Engine:
    return Strategy(name, context.program, context.run_options)


def node(_: str, context: Context) -> Engine:
    engine = NodeStrategy(context.program, context.run_options, context.store, guided=True)
    if backend_for(context.program, context.run_options) == NODE:  # It stands in for `mixed`.
        engine.weight = WEIGHTS[NODE] + WEIGHTS[MIXED]
    return engine


def calls(_: str, context: Context) -> Engine:
    return CallsStrategy(context.program, context.run_options)


def server(_: str, context: Context) -> Engine:
    return ServerStrategy(context.program, context.run_options)


def guided(_: str, context: Context) -> Engine:
    return GuidedStrategy(context.program, context.run_options, context.store)


def explorer(_: str, context: Context) -> Engine:
    return Explorer(context.store, context.program, stored_models(context.large_models),
                    context.run_options)


def rapidcheck(_: str, context: Context) -> Engine:
    return properties.RapidCheck(context.program, context.run_options)


def libfuzzer(name: str, context: Context) -> Fuzzer:
    return Fuzzer(name, context.binaries[name], context.store, context.program,
                  context.fuzz_flags)


def unit_properties(name: str, context: Context) -> Engine:
    return UnitProperties(name, context.binaries, context.fuzz_flags)


def afl_fuzzer(name: str, context: Context) -> Engine:
    return afl.Afl(name, context.binaries[name], context.store)


def simulator_rows(program: Program) -> Table:
    """The engines that are `raftproof run`. `mixed` draws from all strategies, in
    far fewer processes than an engine for each. Raises Refused."""
    return {row.name: row for row in (
        Row(MIXED, strategy, Use.ALWAYS, tests_subjects=True),
        *(Row(name, strategy, Use.NEVER, (STRATEGIES,), tests_subjects=True)
          for name in strategies_of(program)),
        Row(NODE, node, Use.ALWAYS),
        Row(GUIDED, guided, Use.NEVER, tests_subjects=True))}


def fuzz_rows() -> Table:
    """Each fuzz target in its 3 builds. An installed copy has none."""
    labels = targets.targets() if HAS_CHECKOUT else {}
    return {row.name: row for name, label in labels.items() for row in (
        Row(name, libfuzzer, Use.LONG,
            (FUZZ, LIN) if name in LIN_TARGETS else (FUZZ,), label),
        Row(name + targets.FAST, libfuzzer, Use.LONG, (), label),
        Row(name + afl.SUFFIX, afl_fuzzer, Use.NEVER, (), label))}


def property_rows() -> Table:
    """The properties of the unit tests. An installed copy has none."""
    uses = {declared_properties.LIBRARY: Use.LONG, declared_properties.HARNESS: Use.NEVER}
    return {name: Row(name, unit_properties, use, runs_tests=True)
            for name, use in uses.items() if HAS_CHECKOUT}


def command_rows() -> Table:
    """The engines that are other commands of `raftproof`."""
    return {row.name: row for row in (
        Row(EXPLORE, explorer, Use.ALWAYS, tests_subjects=True),
        Row(properties.RAPIDCHECK, rapidcheck, Use.ALWAYS, tests_subjects=True))}


def rows(program: Program) -> Table:
    """All engines, by name. Raises Refused."""
    of_machine = {CALLS: Row(CALLS, calls, Use.ALWAYS)} if program.takes("run", ONLY) else {}
    return {**of_machine, **simulator_rows(program), SERVER: Row(SERVER, server, Use.LONG),
            **command_rows(), **property_rows(), **fuzz_rows()}


def members(table: Table, group: str) -> list[str]:
    return [row.name for row in table.values() if group in row.groups]


def with_use(table: Table, use: Use) -> list[str]:
    return [row.name for row in table.values() if row.use is use]


def offered(table: Table, program: Program) -> list[str]:
    """The engines of `--engines all`. The server simulation, the properties and the
    fuzz targets do not run a user's state machine, and `node` does what `mixed` would."""
    return [name for name in distinct(table) if not (
        program.build.get("state_machine") and (table[name].use is Use.LONG or name == MIXED))]


def distinct(table: Table) -> list[str]:
    """The engines of a complete campaign: one build of each fuzz target."""
    return [row.name for row in table.values() if row.use is not Use.NEVER
            and row.name == targets.target_of(row.name)]


def expand(table: Table, names: Iterable[str]) -> list[str]:
    """Replaces groups by their engines. Raises Unknown."""
    found = [one for name in names for one in members(table, name) or [name]]
    wrong = [name for name in found if name not in table]
    if not wrong:
        return list(dict.fromkeys(found))
    for name in wrong:
        if not HAS_CHECKOUT and (name in (FUZZ, LIN) or "_fuzz" in name or name.endswith("properties")):
            raise Unknown(needs_checkout(f"--engines {name}"))
    groups = [ALL, *(name for name in (FUZZ, STRATEGIES, LIN) if members(table, name))]
    choices = [name for name in table if name == targets.target_of(name)]
    builds = (f". A fuzz target may end in {targets.FAST} (no sanitizers) or "
              f"{afl.SUFFIX} (AFL++)" if len(choices) < len(table) else "")
    raise Unknown(f"unknown engine {', '.join(wrong)}; choose from "
                  f"{', '.join([*groups, *choices])}{builds}")


def build(table: Table, names: Sequence[str]) -> dict[str, pathlib.Path]:
    """Builds the engines that have their own program. Raises Refused."""
    labels = {targets.target_of(name): table[name].label for name in table}
    own = [name for name in names if table[name].label]
    under_afl = [name for name in own if name.endswith(afl.SUFFIX)]
    tests = [label for name in names for label in table[name].test_labels()]
    return {**dict(zip(tests, builds.built("", *tests) if tests else ())),
            **afl.build(under_afl), **targets.build_them(
        [name for name in own if name not in under_afl], labels)}

"""The engines that ci/hunt and ci/compare offer: those of campaigns, and four sets of them."""

import pathlib
from collections.abc import Iterable, Mapping, Sequence

from harness.campaign.engines import choose, table, targets
from harness.campaign.engines.engine import Budget, Engine
from harness.campaign.engines.fuzzers import Fuzzer
from harness.campaign.engines.models import EXPLORE, Explorer
from harness.campaign.engines.properties import RAPIDCHECK
from harness.campaign.engines.shared_options import only_for_run
from harness.campaign.engines.strategies import (
    NODE,
    NODE_DRIVES,
    SERVER,
    NodeStrategy,
    drive_of,
)
from harness.campaign.program import Program
from harness.campaign.store import Store
from harness.mutation.search import Engines, say

CAMPAIGN = "campaign"  # The default one.
BASELINE = "baseline"  # The same with an unguided node.
# Their flags. `libfuzzer_plain` sees the coverage of code, but not that of goals.
LIBFUZZER: dict[str, list[str]] = {"libfuzzer": [], "libfuzzer_plain": ["--no-shapes"]}
CORE_FUZZ, NODE_FUZZ = "schedule_fuzz", "node_fuzz"
FUZZ_CONFIG = "fuzz-cluster-fast"
FUZZ_FLAGS = ("-timeout=10",)  # As long as raftproof waits for an action.


class FreshFuzzer(Fuzzer):
    """Starts from an empty corpus, because the stored inputs come from traces of the
    mutants. Like the simulator's engines, it has short slices with a limit on actions."""

    def __init__(self, target: str, context: table.Context, flags: Sequence[str]) -> None:
        super().__init__(target, context.binaries[target], context.store, context.program, flags)
        self.seeds = self.store.path / "no_seeds"
        self.seeds.mkdir(exist_ok=True)
        self.shortest_seconds, self.starts_slowly = 1, False
        self.weight = 30 if target == NODE_FUZZ else 70

    def command(self, budget: Budget, folder: pathlib.Path) -> list[str]:
        return [*super().command(budget, folder), *[f"--actions={budget.actions}"] * bool(budget.actions)]


def selected(program: Program, names: Sequence[str], further: Iterable[str] = ()) -> list[str]:
    """Expands `all`, which leaves out `further`. Raises table.Unknown."""
    usual = [CAMPAIGN, *table.simulator_rows(program), *LIBFUZZER, RAPIDCHECK, EXPLORE]
    if wrong := set(names) - {table.ALL, *usual, *further}:
        raise table.Unknown(f"unknown engine {min(wrong)}; choose from {', '.join([table.ALL, *usual, *further])}")
    return usual if table.ALL in names else list(names)


def fuzz_labels(options: Sequence[str] = ()) -> dict[str, str]:
    """The fuzz targets that can follow these options of `raftproof run`."""
    names = ([NODE_FUZZ] if drive_of(options) in NODE_DRIVES else
             [CORE_FUZZ] if options else [CORE_FUZZ, NODE_FUZZ])
    return {name: targets.targets()[name] for name in names}


def why_not(name: str, program: Program, options: Sequence[str]) -> str | None:
    """Why the engine cannot follow these options of `raftproof run`."""
    if name in (*LIBFUZZER, RAPIDCHECK, EXPLORE) and (unshared := only_for_run(options)):
        return f"it does not take {', '.join(unshared)}"
    return None if name == SERVER else choose.obstacle(name, table.Context(program, run_options=options))


def engines_of(name: str, program: Program, options: Sequence[str] = (),
               fuzzers: Mapping[str, pathlib.Path] | None = None) -> Engines:
    """`options` are for `raftproof run`. `fuzzers` has the programs of `fuzz_labels`."""
    run_options = [*options, "--until-violation"]

    def make(store: Store) -> list[Engine]:
        context = table.Context(program, store, run_options, binaries=fuzzers or {})
        if name == CAMPAIGN:
            return list(choose.default_engines(context, say))
        if name == BASELINE:
            return [NodeStrategy(program, run_options) if engine.name == NODE else engine
                    for engine in choose.default_engines(context, say)]
        if name in LIBFUZZER:
            flags = [*FUZZ_FLAGS, *LIBFUZZER[name], *(f"--set={word}" for word in options if word != "--set")]
            return [FreshFuzzer(target, context, flags) for target in context.binaries]
        if name == EXPLORE:  # Only from states of runs, because the stored models take no seed.
            return [Explorer(None, program, run_options=run_options)]
        return [table.rows(program)[name].make(context)]

    return make

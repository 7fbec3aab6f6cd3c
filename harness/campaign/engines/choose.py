"""Selects a campaign's engines from the table, by its command line."""

import argparse
from collections.abc import Callable, Iterable

from harness.campaign import build
from harness.campaign.engines import table, targets
from harness.campaign.engines.engine import Engine
from harness.campaign.engines.models import EXPLORE, why_not_the_explorer
from harness.campaign.engines.properties import RAPIDCHECK, why_not_rapidcheck
from harness.campaign.engines.shared_options import only_for_run
from harness.campaign.engines.strategies import (
    CALLS,
    MIXED,
    NO_NODE,
    NODE,
    ONLY,
    SERVER,
    SERVER_DRIVES,
    Strategy,
    backend_for,
    drive_of,
    only_of,
    why_not_calls,
    why_not_the_node,
    why_not_the_server,
)
from harness.campaign.engines.table import ALL, FUZZ, STRATEGIES, Unknown, Use
from harness.support.installation import HAS_CHECKOUT

LONG_SECONDS = 600        # Campaigns that take all they can get.
# Each returns why its engine cannot run with a program and options, or None.
OBSTACLES = {CALLS: why_not_calls, NODE: why_not_the_node, SERVER: why_not_the_server,
             EXPLORE: why_not_the_explorer, RAPIDCHECK: why_not_rapidcheck}
# The runs that these get in the default campaign. The small models come first.
DEFAULT_RUNS = {EXPLORE: 4, RAPIDCHECK: 100}
Say = Callable[[str], None]


def builds_everything(options: argparse.Namespace) -> bool:
    """Whether a campaign without --engines builds all engines."""
    return (HAS_CHECKOUT and options.seconds >= LONG_SECONDS and options.mode == "batch"
            and not (options.engines or options.program or options.rest)
            and options.strategy is None and options.subject is None
            and getattr(options, "server", None) is None)


def wants_all(options: argparse.Namespace) -> bool:
    return builds_everything(options) or (options.strategy is None and ALL in (options.engines or ()))


def is_default(options: argparse.Namespace) -> bool:
    return options.seconds < LONG_SECONDS and not options.engines and options.strategy is None


def announce_build(options: argparse.Namespace, say: Say) -> None:
    if builds_everything(options):
        say("A campaign of 10 minutes or more first builds the server simulation, the "
            "properties and the fuzz targets. That takes minutes, which do not count against --for.")


def context_of(store, program, options, run_options):
    return table.Context(
        program, store, run_options, options.flags,
        large_models=options.seconds >= LONG_SECONDS or EXPLORE in (options.engines or ()))


def requested(rows, options):
    """The engines that --strategy or --engines names, apart from `all`. Raises
    Unknown."""
    if options.strategy is None:
        return table.expand(rows, [name for name in options.engines or () if name != ALL])
    strategies = table.members(rows, STRATEGIES)
    if options.strategy not in strategies:
        raise Unknown(f"--strategy: unknown strategy {options.strategy}; "
                      f"choose from {', '.join(strategies)}")
    return [options.strategy]


def obstacle(name: str, context: table.Context) -> str | None:
    return OBSTACLES[name](context.program, context.run_options) if name in OBSTACLES else None


def possible(rows: table.Table, names: Iterable[str], context: table.Context, say: Say) -> list[str]:
    """Leaves out the engines that cannot run, and reports why."""
    found = []
    for name in names:
        if reason := obstacle(name, context):
            say(f"not running the engine {name}: {reason}")
        else:
            found.append(name)
    if any(rows[name].label for name in found) and (reason := build.why_no_fuzzers()):
        say(f"not running the fuzz targets: {reason}")
        return [name for name in found if not rows[name].label]
    return found


def usual_names(rows: table.Table, context: table.Context, is_long: bool, say: Say) -> list[str]:
    """The engines of a campaign without --engines, apart from those with their own programs."""
    def is_usual(name: str) -> bool:
        if name == MIXED:
            return backend_for(context.program, context.run_options) != NODE
        return is_long or rows[name].use is Use.ALWAYS or (name == SERVER and context.program.has_servers())

    names = [name for name in table.offered(rows, context.program)
             if not rows[name].has_programs and is_usual(name)]
    if unshared := only_for_run(context.run_options):
        for name in (EXPLORE,) if is_long else (EXPLORE, RAPIDCHECK):
            say(f"not running the engine {name}: it does not take {', '.join(unshared)}")
            names.remove(name)
    return possible(rows, names, context, say)


def made(rows: table.Table, names: Iterable[str], context: table.Context, as_default: bool) -> list[Engine]:
    engines = [rows[name].make(context) for name in names]
    if NODE in (engine.name for engine in engines):  # Each backend then has its own coverage goals.
        for engine in engines:
            if isinstance(engine, Strategy) and engine.draws_its_backend():
                engine.options.append(NO_NODE)
    if CALLS in (engine.name for engine in engines):
        for engine in engines:
            if isinstance(engine, Strategy) and engine.name != CALLS:
                engine.options += ONLY, "clusters"
    for engine in engines if as_default else ():
        engine.runs_max = DEFAULT_RUNS.get(engine.name, 0)
    return engines


def default_engines(context, say):
    """The engines of a checkout's first default campaign, which has no `server`."""
    rows = table.simulator_rows(context.program) | table.command_rows()
    return made(rows, usual_names(rows, context, False, say), context, as_default=True)


def choose(store, program, options, run_options, say):
    """The engines of a campaign."""
    rows = table.rows(program)
    context = context_of(store, program, options, run_options)
    is_long = options.seconds >= LONG_SECONDS
    takes_all = wants_all(options)
    names, built = requested(rows, options), {}
    if only_of(run_options) == CALLS:
        raise Unknown(f"{ONLY} {CALLS}: use --engines {CALLS}")
    if drive_of(run_options) in SERVER_DRIVES:
        if set(names) - {SERVER}:
            raise Unknown(f"only the engine {SERVER} runs drive={SERVER}")
        names, takes_all = [SERVER], False
    for name in names:
        if reason := obstacle(name, context):
            raise Unknown(f"--engines {name}: {reason}")
    if takes_all:
        rest = [name for name in table.offered(rows, program) if name not in names]
        names += possible(rows, rest, context, say)
    elif not names:
        names = usual_names(rows, context, is_long, say)
        labels = {name: rows[name].label for name in table.offered(rows, program)
                  if FUZZ in rows[name].groups}
        if is_long and labels and not run_options:
            built = targets.built_already(labels)
    context.binaries = table.build(rows, names) | built
    return made(rows, (*names, *built), context, is_default(options))

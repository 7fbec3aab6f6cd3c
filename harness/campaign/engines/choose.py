"""Selects a campaign's engines from the table, by its command line."""

import dataclasses

from harness.campaign.engines import table, targets
from harness.campaign.engines.engine import Engine
from harness.campaign.engines.models import EXPLORE
from harness.campaign.engines.properties import RAPIDCHECK, why_not_rapidcheck
from harness.campaign.engines.strategies import (
    GUIDED,
    NODE,
    SERVER,
    SERVER_DRIVES,
    drive_of,
    why_not_the_node,
    why_not_the_server,
)
from harness.campaign.engines.table import FUZZ, STRATEGIES, Unknown, Use
from harness.support.installation import HAS_CHECKOUT

LONG_SECONDS = 600        # Campaigns that take all they can get.


def requested(rows, options):
    """The engines that --strategy or --engines names. Raises Unknown."""
    if options.strategy is None:
        return table.expand(rows, options.engines or [])
    strategies = table.members(rows, STRATEGIES)
    if options.strategy not in strategies:
        raise Unknown(f"--strategy: unknown strategy {options.strategy}; "
                      f"choose from {', '.join(strategies)}")
    return [options.strategy]


def default_engines(context, say):
    """The engines of the default campaign, without those of a long one."""
    rows = table.simulator_rows(context.program)
    names = table.with_use(rows, Use.ALWAYS)
    if reason := why_not_the_node(context.program, context.run_options):
        say(f"not running the engine {NODE}: {reason}")
        names.remove(NODE)
    return [rows[name].make(context) for name in names]


def long_engines(rows, context):
    """What a long campaign adds without building anything."""
    labels = {name: rows[name].label for name in table.members(rows, FUZZ)}
    built = targets.built_already(labels) if labels else {}
    context = dataclasses.replace(context, binaries=built)
    return [rows[name].make(context) for name in table.with_use(rows, Use.LONG)
            if name in built or not rows[name].label]


def reserve_for_slow_engines(engines: list[Engine]) -> None:
    """Gives time to engines that cannot earn it, at the cost of `guided`.

    The model checker reports no coverage. A fuzzer of whole clusters soon reaches
    all common edges, and still finds memory errors after that.
    """
    explorers = [engine for engine in engines if engine.name == EXPLORE]
    fuzzers = [engine for engine in engines
               if targets.runs_clusters(engine.target or "")]
    for group, part in ((explorers, 0.03), (fuzzers, 0.07)):
        for engine in group:
            engine.reserved, engine.reserved_on_average = part / len(group), True
    for engine in engines:
        if engine.name == GUIDED and (explorers or fuzzers):
            engine.reserved /= 2


def advise(rows, engines, say):
    """Prints how to run the engines that only a long campaign has."""
    names = {engine.name for engine in engines}
    out = [name for name in table.distinct(rows)
           if rows[name].use is Use.LONG and name not in names]
    fuzzers = table.members(rows, FUZZ)
    everything = ",".join([STRATEGIES, *(
        name for name in table.distinct(rows) if not rows[name].groups)])
    if out and not HAS_CHECKOUT:
        say(f"to run all engines, use --engines {everything}; not running: "
            f"{', '.join(out)}")
    elif out:
        if set(fuzzers) <= set(out):
            out = [*(name for name in out if name not in fuzzers),
                   f"all {len(fuzzers)} fuzz targets"]
        say(f"to run all engines, use --engines {everything},{FUZZ} (the first "
            f"build of the fuzz targets is slow); not running: {', '.join(out)}")


def choose(store, program, options, run_options, say):
    """The engines of a campaign."""
    rows = table.rows(program)
    context = table.Context(program, store, run_options, options.flags)
    names = requested(rows, options)
    if drive_of(run_options) in SERVER_DRIVES:
        if set(names) - {SERVER}:
            raise Unknown(f"only the engine {SERVER} runs drive={SERVER}")
        names = [SERVER]
    is_long = not names and options.seconds >= LONG_SECONDS
    for name, why_not in ((RAPIDCHECK, lambda: why_not_rapidcheck(program)),
                          (SERVER, lambda: why_not_the_server(program, run_options))):
        if (is_long or name in names) and (reason := why_not()):
            if names:
                raise Unknown(f"--engines {name}: {reason}")
            say(f"not running the engine {name}: {reason}")
            del rows[name]
    if names:
        if NODE in names and (reason := why_not_the_node(program, run_options)):
            raise Unknown(f"--engines {NODE}: {reason}")
        context.binaries = table.build(rows, names)
        engines = [rows[name].make(context) for name in names]
    else:
        engines = default_engines(context, say)
        if is_long and not run_options:
            engines += long_engines(rows, context)
        elif is_long:
            engines += [rows[name].make(context) for name in (SERVER, RAPIDCHECK)
                        if name in rows]
        advise(rows, engines, say)
    if options.seconds >= LONG_SECONDS:
        reserve_for_slow_engines(engines)
    return engines

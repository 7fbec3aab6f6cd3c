"""Which engines a campaign has: the strategies of the one binary, and what
needs a build of its own if that is there, or asked for."""

from harness.campaign.engines import afl, targets
from harness.campaign.engines.fuzzers import Fuzzer
from harness.campaign.engines.models import EXPLORE, Explorer
from harness.campaign.engines.strategies import MIXED, Strategy, strategies_of
from harness.support.installation import HAS_CHECKOUT, needs_checkout

FUZZ = "fuzz"             # All targets, with sanitizers.
STRATEGIES = "strategies"
LIN = "lin"               # The check of histories alone.
LIN_TARGETS = ("lin_fuzz", "conflict_fuzz", "history_fuzz")
LONG_SECONDS = 600        # Campaigns that take all they can get.


class Unknown(Exception):
    """A name that is no engine's."""


def expand(names, strategies, labels):
    """The engines that were asked for. Raises Unknown."""
    for name in names:
        if not HAS_CHECKOUT and (name in (FUZZ, LIN) or "_fuzz" in name):
            raise Unknown(needs_checkout(f"--engines {name}"))
    groups = {FUZZ: list(labels), STRATEGIES: strategies,
              LIN: [name for name in LIN_TARGETS if name in labels]}
    names = [one for name in names for one in groups.get(name, [name])]
    known = [MIXED, *strategies, EXPLORE, *labels,
             *(name + ending for name in labels
               for ending in (targets.FAST, afl.SUFFIX))]
    wrong = [name for name in names if name not in known]
    if wrong:
        choices = [*(groups if labels else [STRATEGIES]), MIXED, *strategies,
                   EXPLORE, *labels]
        suffixes = (f". A fuzz target may end in {targets.FAST} (no "
                    f"sanitizers) or {afl.SUFFIX} (AFL++)" if labels else "")
        raise Unknown(f"unknown engine {', '.join(wrong)}; choose from "
                      f"{', '.join(choices)}{suffixes}")
    return list(dict.fromkeys(names))


def choose(store, program, options, run_options, say):
    """The engines of a campaign."""
    strategies, labels = strategies_of(program), targets.targets()
    if not HAS_CHECKOUT:
        labels = {}
    if options.strategy is not None:
        if options.strategy not in strategies:
            raise Unknown(f"--strategy: unknown strategy {options.strategy}; "
                          f"choose from {', '.join(strategies)}")
        return [Strategy(options.strategy, program, run_options)]
    long = options.seconds >= LONG_SECONDS
    others = []
    if options.engines:
        names = expand(options.engines, strategies, labels)
        others = [afl.Afl(name, path, store) for name, path in afl.build(
            [name for name in names if name.endswith(afl.SUFFIX)]).items()]
        fuzzers = targets.build_them(
            [name for name in names if name.removesuffix(targets.FAST)
             in labels], labels)
    else:
        all_join = long and not run_options
        names = strategies + [EXPLORE] * all_join
        fuzzers = targets.built_already(labels) if all_join and labels else {}
        out = [name for name in (EXPLORE, *labels)
               if name not in names and name not in fuzzers]
        if out and not HAS_CHECKOUT:
            say(f"--engines {STRATEGIES},{EXPLORE} also runs the model checker")
        elif out:
            if set(labels) <= set(out):
                out = [*(name for name in out if name not in labels),
                       f"all {len(labels)} fuzz targets"]
            say(f"to run all engines, use --engines {STRATEGIES},{EXPLORE},"
                f"{FUZZ} (the first build of the fuzz targets is slow); not "
                f"running: {', '.join(out)}")
    engines = [Strategy(name, program, run_options) for name in names
               if name in [MIXED, *strategies]]
    if EXPLORE in names:
        engines.append(Explorer(store, program))
    return engines + others + [Fuzzer(name, path, store, program, options.flags)
                      for name, path in fuzzers.items()]

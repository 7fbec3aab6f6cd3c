"""Turns the death of a slice into an ordinary violation, with `--isolate`."""

import shlex

from harness.campaign import called
from harness.campaign.engines.engine import Outcome, fell_in, last_words
from harness.campaign.slices import Slice
from harness.support import crash_report

# An endless loop uses 10 s of CPU time, or 60 s under a sanitizer.
REPEAT_SECONDS = 300


def repeat_isolated(ended: Slice, command: str) -> Outcome | None:
    """Repeats the fatal run. Returns the slice's violations, or None unless that
    run has one. `command` repeats the slice."""
    program, budget, folder = ended.engine.program, ended.budget, ended.folder
    crash = crash_report.parse(last_words(ended.child.end()))
    unfinished = sorted(folder.glob("unfinished-*.textproto"))
    if not crash or not crash.can_isolate:
        # The model checker cannot isolate its search, but has left a trace.
        if not unfinished or not (left := fell_in(program, unfinished[0])):
            return None
        left.command = command
        return Outcome(falls=[left])
    quickly = "--no-minimize" if crash.arguments[0] == "run" else "--for=1s"
    program.ask(*crash.arguments, "--isolate", quickly, "--out", folder / "isolated",
                seconds=REPEAT_SECONDS)
    fatal, earlier = ([found for path in sorted(where.glob("*.textproto"))
                       if path not in unfinished and (found := fell_in(program, path))]
                      for where in (folder / "isolated", folder))
    if not fatal:
        return None
    fatal[0].command = shlex.join([called.RAFTPROOF, *crash.arguments, "--isolate"])
    return Outcome(runs=crash.seed + 1 - budget.seeds[0], end=crash.seed + 1,
                   falls=[*earlier, *fatal], idle=True)  # Its record is lost.

"""Minimizes the traces of violations, and keeps their explanations."""

import pathlib
import tempfile

from harness.campaign import trace_set
from harness.campaign.hexdump import hexdump
from harness.campaign.wording import count

GOOD, RED, REFUSED, UNFIT = 0, 1, 2, 3
UNTOLD = "Minimization failed.\n"
SHORTENED = 10  # Falls that a campaign minimizes while it runs, and at its end.
SHORT = "short.textproto"


def needs_story(trace):
    return trace.path and trace.story is None and trace.record["kind"] != "property"


def keep(store, trace, data, story):
    """Stores a shorter form of a trace, which is as marked. Returns the name of its file."""
    file = trace_set.file_name(data, trace.path.suffix)
    if trace.is_marked and not trace.path.with_name(file).exists():
        trace_set.mark(store, trace.name, file)
    return trace_set.add(store, trace.record, trace.origin, data, trace.path.suffix, story)


def keep_minimized(store, trace, report, short):
    """The same for the result of `minimize --out short`. None if it has none."""
    if not (report and report.get("story") and short.exists()):
        return None
    return keep(store, trace, short.read_bytes(), pathlib.Path(report["story"]).read_text(errors="replace"))


def shorten(store, tool, trace):
    """Minimizes a trace or an input, and tells its story. `tool` is the program
    of schedules, or the engine of an input's target. Returns the file's name."""
    with tempfile.TemporaryDirectory() as folder:
        short = pathlib.Path(folder, SHORT)
        if trace.record["kind"] != "schedule":
            data = tool.shortened(trace.path, trace.record["signature"], short)
            return keep(store, trace, data, hexdump(data))
        # After a failure it gets a story too, or every campaign would try again.
        return (keep_minimized(store, trace, tool.minimize(trace.path, short), short)
                or keep(store, trace, trace.path.read_bytes(), trace.story or UNTOLD))


def shorten_each(store, traces, tool_for, say):
    """Returns the names of the new files, by violation."""
    todo = [trace for trace in traces if needs_story(trace) and tool_for(trace)][:SHORTENED]
    if todo:
        say(f"minimizing {count(len(todo), 'violation')} ...")
    return {trace.name: shorten(store, tool_for(trace), trace) for trace in todo}

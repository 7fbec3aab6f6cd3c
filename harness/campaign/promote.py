"""A fall that was mended becomes a test: its trace joins corpus/traces, its
input the seeds of its target. Tests replay all that is there."""

import re
import shutil

from harness.support.stored_traces import (KEPT_ACTIONS_MAX, TRACES, named,
                                           stripped)

FALLS = ("it still falls: mend the library first, then it is a test that it "
         "stays so")


class Unfit(Exception):
    """Why it cannot be a test."""


def promote_trace(program, trace, as_name, folder=TRACES):
    """Returns the file. Raises Unfit."""
    report = program.replay(trace)
    text = trace.read_text()
    length = text.count("\nactions {")
    if report is None:
        raise Unfit("it cannot be replayed")
    if report["violation"]:
        raise Unfit(FALLS)
    if not report["inside_atlas"]:
        raise Unfit("it is beyond the fault atlas, where a fall is no bug")
    if length > KEPT_ACTIONS_MAX:
        raise Unfit(f"it has {length} actions, of {KEPT_ACTIONS_MAX} at most")
    if report["no_ops"] * 2 >= length:
        raise Unfit(f"{report['no_ops']} of its {length} actions do nothing in "
                    "the library as it is: it says nothing of it")
    to = folder / f"{as_name}.textproto"
    if to.exists():
        raise Unfit(f"there is a {to.name} already: --as gives another name")
    to.write_text(named(stripped(text), report))
    return to


def promote_input(fuzzer, path, as_name):
    """The same of an input of a fuzz target, an engine."""
    to = fuzzer.seeds / as_name
    if fuzzer.signature_under(path):
        raise Unfit(FALLS)
    if to.exists():
        raise Unfit(f"there is a {to.name} already: --as gives another name")
    shutil.copyfile(path, to)
    return to


def name_for(name):
    """A fall's name without its digits."""
    return re.sub(r"-[0-9a-f]{8}$", "", name)

"""A fall that was mended becomes a test: its trace joins corpus/traces, its
input the seeds of its target. Tests replay all that is there."""

import re
import shutil

from harness.support.stored_traces import TRACES, named, stripped, why_not_kept

FALLS = "the violation still reproduces; fix it before using --promote"


class Unfit(Exception):
    """Why it cannot be a test."""


def promote_trace(program, trace, as_name, folder=None):
    """Returns the file. Raises Unfit."""
    report = program.replay(trace)
    text = trace.read_text()
    if report is None:
        raise Unfit("the trace cannot be replayed")
    if report["violation"]:
        raise Unfit(FALLS)
    if why := why_not_kept(text, report):
        raise Unfit(f"the trace cannot be a regression test: {why}")
    to = (folder or TRACES) / f"{as_name}.textproto"
    if to.exists():
        raise Unfit(f"{to.name} already exists; choose another name with --as")
    to.write_text(named(stripped(text), report))
    return to


def promote_input(fuzzer, path, as_name):
    """The same of an input of a fuzz target, an engine."""
    to = fuzzer.seeds / as_name
    if fuzzer.signature_under(path):
        raise Unfit(FALLS)
    if to.exists():
        raise Unfit(f"{to.name} already exists; choose another name with --as")
    shutil.copyfile(path, to)
    return to


def name_for(name):
    """A fall's name without its digits."""
    return re.sub(r"-[0-9a-f]{8}$", "", name)

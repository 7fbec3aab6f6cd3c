"""A fall that was mended becomes a test: its trace joins corpus/traces, its
input the seeds of its target. Tests replay all that is there."""

import re
import shutil
import sys

from harness.campaign.program import REPLAY_SECONDS
from harness.support.stored_traces import TRACES, is_mostly_skipped

FALLS = "the violation still reproduces; fix it before using --promote"


class Unfit(Exception):
    """Why it cannot be a test."""


def promote_trace(program, trace, as_name, folder=None):
    """Returns the file. Raises Unfit or Refused."""
    program.require_this_release()
    report = program.replay(trace)
    if report is None:
        raise Unfit("the trace cannot be replayed")
    if report["violation"]:
        raise Unfit(FALLS)
    folder = folder or TRACES.with_name("beyond" if report["outside_fault_model"] else "traces")
    to = folder / f"{as_name}.textproto"
    if to.exists():
        raise Unfit(f"{to.name} already exists; choose another name with --as")
    program.ask("replay", trace, "--keep", to, seconds=REPLAY_SECONDS)
    if not to.exists():
        raise Unfit(f"`replay --keep` did not write {to}")
    if is_mostly_skipped(report):
        to.write_text(to.read_text() + f"accepted_no_ops: {report['no_ops']}\n")
        print(f"{report['no_ops']} of the actions do not apply after the fix. Put the bug "
              "back to check that the trace still fails.", file=sys.stderr)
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

"""The mode `trace`: one fall, and what can be done with it."""

import datetime
import pathlib
import sys

from harness.campaign import (acknowledged, attempts, bisect, called, failure, falls,
                              finish, git, owner, promote, server, subject, trace_set)
from harness.campaign.build import built, built_program, require_checkout
from harness.campaign.commands.opening import open_existing
from harness.campaign.commands.options import (add_build, add_minimize_for,
                                               add_program, add_store)
from harness.campaign.engines import declared_properties, targets
from harness.campaign.engines.engine import Unchecked
from harness.campaign.engines.fuzzers import Fuzzer
from harness.campaign.engines.unit_properties import UnitProperties
from harness.campaign.program import Program
from harness.campaign.report import overview, pages
from harness.campaign.store import Refused
from harness.support.command_line import Parser

DESCRIPTION = f"""Prints the history of a violation, replays its shortest trace or
fuzz input on the current build, and writes an HTML page of the trace.

    {called.CAMPAIGN} trace election_safety --minimize
    {called.CAMPAIGN} trace election_safety --acknowledge acknowledged
    {called.CAMPAIGN} trace election_safety --bisect v0.10.0"""
EXIT_CODES = """Exit codes: 0 success, whether or not the violation reproduces; 2
bad usage or input."""


def find(store, beginning):
    """The name of the one fall that begins so. Raises Refused."""
    known = trace_set.violations(store)
    found = [beginning] if beginning in known else [
        name for name, record in known.items()
        if any(each.startswith(beginning) for each in (name, *falls.former_names(record)))]
    if len(found) != 1:
        what = "several violations match" if found else "no violation matches"
        raise Refused(f"{what} '{beginning}'; " + (
            f"choose from {', '.join(found or known)}" if known
            else "the store has none"))
    return found[0]


def tell(store, name):
    """Returns its traces, first the one that the last campaigns showed."""
    stored = store.runs().values()
    night = attempts.to_report(stored)
    trace = failure.shown_in(store, name, night)
    row = overview.row_of_fall(store, trace, night, stored)
    print(f"{row['heading']}:\n{row['account']}\n\n{overview.history_of(row)}")
    if row["command"] and failure.is_short(row["command"]):
        print(f"First run: {row['command']}")
    return trace_set.traces(store, name, trace.record, [trace.file])


def show(store, tool, trace, out):
    """Replays it, and writes a page about a schedule."""
    print(f"Replaying {trace.path}", flush=True)
    if trace.record["kind"] != "schedule":
        fell = tool.falls_with(trace.path)
        print(fell.evidence if fell else "The failure does not reproduce.")
        return
    tool.called = store.program or tool.called
    tool.run("replay", trace.path, shown=("stdout", "stderr"))
    try:
        folder = pages.folder_for(store, out)
    except Refused as refused:
        print(f"The trace's page is not written: {refused}")
        return
    pages.write_page(store, tool, pages.copy_trace(trace, folder), shown=("stdout", "stderr"))


def tool_of(store, trace, program):
    """What replays a trace: `program`, or else a new build. Raises Refused."""
    kind, name = trace.record["kind"], targets.replayer_of(trace.origin["engine"])
    if kind not in ("input", "property"):
        tool = Program(program or built_program())
        tool.require_this_release()
        return tool
    require_checkout(f"replaying the {'input of a fuzz target' if kind == 'input' else 'seed of a property'}")
    if kind == "property":
        labels = {trace.record["signature"].partition(": ")[2]} & set(declared_properties.labels_of(name))
        return UnitProperties(name, dict(zip(labels, built("", *labels) if labels else ())))
    if targets.target_of(name) not in (labels := targets.targets()):
        raise Refused(f"the fuzz target {name} does not exist")
    return Fuzzer(name, program or targets.build_them([name], labels)[name], store, None)


def bisect_it(traces, options):
    """Raises Refused."""
    tree = bisect.tree_for(options)
    commits = git.commits_between(tree.repository, options.good, options.bad)
    with tree:
        return bisect.blame(commits, lambda commit: bisect.falls_at(tree, commit, traces))


def parse_options(words):
    parser = Parser(f"{called.CAMPAIGN} trace", DESCRIPTION, epilog=EXIT_CODES,
                    common="--store --program --subject --out --minimize --acknowledge "
                           "--retire --bisect --build --promote")
    parser.add_argument("name", help="the name of a violation, or a unique "
                        "prefix of it")
    add_store(parser)
    add_program(parser, "raftproof or of the fuzz target")
    subject.add_subject(parser, "to replay its trace")
    server.add_server(parser, "to replay its trace")
    add_minimize_for(parser)
    parser.add_argument("--out", type=pathlib.Path, metavar="DIR",
                        help="the folder for the trace's page (default: "
                        "report/ in the store)")
    parser.add_argument("--minimize", action="store_true",
                        help="minimize the trace or input first")
    action = parser.add_mutually_exclusive_group()
    action.add_argument("--acknowledge", type=acknowledged.folder_of, metavar="DIR",
                        help="write a failing trace to DIR, the folder of --acknowledged")
    parser.add_argument("--until", type=datetime.date.fromisoformat, metavar="YYYY-MM-DD",
                        help="the last day on which a flaky violation is acknowledged "
                        f"(default: in {acknowledged.FLAKY_DAYS} days)")
    action.add_argument("--retire", action="store_true",
                        help="declare that the violation is gone, although its traces are stale")
    action.add_argument("--bisect", dest="good", metavar="COMMIT",
                        help="find the commit that introduced the violation, "
                        "given an earlier good commit")
    add_build(parser)
    parser.add_argument("--bad", default="HEAD", metavar="COMMIT",
                        help="a bad commit, for --bisect (default: HEAD)")
    action.add_argument("--promote", action="store_true",
                        help="save the trace or input of a fixed violation as "
                        "a regression test")
    parser.add_argument("--as", dest="as_name", metavar="NAME",
                        help="the name of that test, for --promote")
    return parser.parse_args(words)


def check_options(options):
    if options.build and not (options.good and (options.program or options.subject)):
        raise Refused("--build needs --bisect, and the --program or --subject that it builds")
    if options.until and not options.acknowledge:
        raise Refused("--until needs --acknowledge")
    if options.promote or (options.good and not options.build):
        require_checkout("--promote" if options.promote else "--bisect without --build")


def check_store(store, options):
    if (tested := (store.subject(), owner.machine_of(store))) != (None, None):
        if options.promote:
            raise Refused(f"--promote is for Raftproof's own library, not for {owner.describe(*tested)}")
        if options.good and store.has_server():
            raise Refused(f"--bisect is not available for {owner.describe(*tested)}")
        if options.good and not options.build:
            raise Refused(f"--bisect needs --build for {owner.describe(*tested)}")


def work(options):
    check_options(options)
    store, tool = open_existing(options, print, read=not (options.minimize or options.retire))
    check_store(store, options)
    name = find(store, options.name)
    if options.retire:
        for trace in trace_set.traces(store, name, trace_set.record_of(store, name)):
            trace_set.mark(store, name, trace.file)
        print(f"{name} is retired. Its traces still fail a campaign on which they fail.")
        return
    trace = (traces := tell(store, name))[0]
    needs_trace = options.minimize or options.promote or options.good
    if not trace.path:
        if needs_trace:
            raise Refused(f"{name} has no trace or input to replay")
    elif store.subject() and not tool:
        what, option = ("description", "--server") if store.has_server() else ("adapter", "--subject")
        raise Refused(f"to replay the trace, name the {what} of {owner.describe(store.subject())} with {option}")
    elif store.program and not options.program:
        advice = "to replay the trace, name the state machine's program with --program"
        if needs_trace or options.acknowledge:
            raise Refused(advice)
        print(advice, file=sys.stderr)
        return
    elif options.minimize or not options.good:
        tool = tool or tool_of(store, trace, options.program)
    if options.minimize and trace.record["kind"] != "property":
        trace = (traces := trace_set.traces(store, name, trace.record, [finish.shorten(store, tool, trace)]))[0]
    if options.acknowledge:
        print(f"Commit {acknowledged.write(options.acknowledge, tool, traces, options.until)}")
    elif options.promote:
        promoted = {"input": promote.promote_input, "schedule": promote.promote_trace}.get(trace.record["kind"])
        if not promoted:
            raise Refused("a property is a test already")
        print(promoted(tool, trace.path, options.as_name or promote.name_for(name)))
    elif options.good:
        print(bisect_it([one for one in traces if one.path], options))
    elif trace.path:
        show(store, tool, trace, options.out)


def main(words, _):
    try:
        work(parse_options(words))
    except (Refused, promote.Unfit, bisect.Unbuilt, Unchecked, OSError) as refused:
        print(f"{called.CAMPAIGN} trace: {refused}", file=sys.stderr)
        return finish.REFUSED
    return finish.GOOD

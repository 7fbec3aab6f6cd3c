"""The mode `trace`: one fall, and what can be done with it."""

import itertools
import pathlib
import subprocess
import sys

from harness.campaign import (attempts, bisect, called, failure, falls, finish,
                              owner, promote, server, subject)
from harness.campaign.build import built_program, require_checkout
from harness.campaign.commands.opening import open_to_read
from harness.campaign.commands.options import (add_build, add_minimize_for,
                                               add_program, add_store)
from harness.campaign.engines import targets
from harness.campaign.engines.fuzzers import Fuzzer
from harness.campaign.program import Program
from harness.campaign.report import overview
from harness.campaign.store import Refused, usable_folder
from harness.support.command_line import Parser

DESCRIPTION = f"""Prints the history of a violation, replays its shortest trace or
fuzz input on the current build, and writes an HTML page of the trace.

    {called.CAMPAIGN} trace election_safety --minimize
    {called.CAMPAIGN} trace election_safety --bisect v0.8.0"""
EXIT_CODES = """Exit codes: 0 success, whether or not the violation reproduces; 2
bad usage or input."""


def find(store, beginning):
    """The one fall of this name. Raises Refused."""
    known = store.falls()
    found = [name for name, record in known.items() if any(
        each.startswith(beginning)
        for each in (name, *falls.former_names(record)))]
    if beginning in known:
        found = [beginning]
    if len(found) != 1:
        what = "several violations match" if found else "no violation matches"
        raise Refused(f"{what} '{beginning}'; " + (
            f"choose from {', '.join(found or known)}" if known
            else "the store has none"))
    return found[0], known[found[0]]


def tell(store, name, record):
    night = attempts.to_report(store.runs().values())
    row = overview.row_of_fall(store, name, record, night)
    print(f"{row['heading']}:\n{row['account']}\n\n{overview.history_of(row)}")
    if failure.is_short(row["command"]):
        print(f"First run: {row['command']}")


def show(store, program, name, trace, out):
    """Replays it, and writes a page about it."""
    print(f"Replaying {trace}")
    sys.stdout.flush()
    program.called = store.program or program.called
    program.run("replay", trace)
    if not out and not store.is_writable:
        print(f"{store.shown} is read-only; to write the trace's page, name a folder with --out")
        return
    page = (out or store.path / "report") / f"{name}{program.page_suffix}"
    usable_folder(page.parent)
    program.run("view", trace, "--html", page)


def show_input(fuzzer, path):
    """Replays it."""
    ran = fuzzer.replay(path)
    print(f"Replaying {path}")
    print(ran.errors if ran.code else "The failure does not reproduce.")


def fuzzer_of(store, record, program):
    """The target of an input, with a build that sees it fall. Raises
    Refused."""
    require_checkout("replaying the input of a fuzz target")
    name, labels = targets.replayer_of(record), targets.targets()
    if targets.target_of(name) not in labels:
        raise Refused(f"the fuzz target {name} does not exist")
    binary = program or targets.build_them([name], labels)[name]
    return Fuzzer(name, binary, store, None)


def blame(commits, falls_at):
    """Where it began, in words. The first of `commits` is said to be good,
    which is tried before the one after it is blamed."""
    unknown = set()

    def ask(commit):
        try:
            fell = falls_at(commit)
        except bisect.Unbuilt as why:
            print(f"{commit[:12]} skipped: {why}", flush=True)
            unknown.add(commit)
            raise
        print(f"{commit[:12]} {'fails' if fell else 'passes'}", flush=True)
        return fell

    found = bisect.first_bad(commits, ask)
    if found is None:
        return f"the violation does not reproduce at {commits[-1]}"
    if found == commits[0]:
        return (f"the violation already reproduces at {found}; give --bisect "
                "an earlier commit")
    before = itertools.takewhile(lambda commit: commit in unknown,
                                 reversed(commits[:commits.index(found)]))
    return f"first bad commit: {' or '.join((found, *before))}"


def bisect_it(tool, record, path, options):
    """Raises Refused."""
    if record["kind"] == "schedule" and not options.build:
        tool.require_trace_commands()  # The trace decides which program is built.
    repository = bisect.repository_of(options)
    commits = bisect.commits_between(options.good, options.bad, repository)
    if not commits:
        raise Refused(f"{options.bad} has no commits after {options.good}")
    with bisect.tree_for(options) as tree:
        return blame(
            [bisect.git("rev-parse", f"{options.good}^{{commit}}", cwd=repository), *commits],
            lambda commit: bisect.falls_at(tree, commit, record, path, tool))


def parse_options(words):
    parser = Parser(f"{called.CAMPAIGN} trace", DESCRIPTION, epilog=EXIT_CODES,
                    common="--store --program --subject --out --minimize "
                           "--bisect --build --promote --as")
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
    parser.add_argument("--bisect", dest="good", metavar="COMMIT",
                        help="find the commit that introduced the violation, "
                        "given an earlier good commit")
    add_build(parser)
    parser.add_argument("--bad", default="HEAD", metavar="COMMIT",
                        help="a bad commit, for --bisect (default: HEAD)")
    parser.add_argument("--promote", action="store_true",
                        help="save the trace or input of a fixed violation as "
                        "a regression test")
    parser.add_argument("--as", dest="as_name", metavar="NAME",
                        help="the name of that test, for --promote")
    return parser.parse_args(words)


def work(options):
    if options.build and not (options.good and (options.program or options.subject)):
        raise Refused("--build needs --bisect, and the --program or --subject that it builds")
    if options.promote or (options.good and not options.build):
        require_checkout("--promote" if options.promote else "--bisect without --build")
    store, tool = open_to_read(options, print)
    if (tested := (store.subject(), owner.machine_of(store.path))) != (None, None):
        if options.promote:
            raise Refused(f"--promote is for Raftproof's own library, not for {owner.describe(*tested)}")
        if options.good and store.has_server():
            raise Refused(f"--bisect is not available for {owner.describe(*tested)}")
        if options.good and not options.build:
            raise Refused(f"--bisect needs --build for {owner.describe(*tested)}")
    name, record = find(store, options.name)
    tell(store, name, record)
    if not store.exhibits(name):
        if options.minimize or options.promote or options.good:
            raise Refused(f"{name} has no trace or input to replay")
        return finish.GOOD
    if store.subject() and not tool:
        what, option = ("description", "--server") if store.has_server() else ("adapter", "--subject")
        raise Refused(f"to replay the trace, name the {what} of {owner.describe(store.subject())} with {option}")
    if store.program and not options.program:
        advice = "to replay the trace, name the state machine's program with --program"
        if options.minimize or options.promote or options.good:
            raise Refused(advice)
        print(advice, file=sys.stderr)
        return finish.GOOD
    is_input = record["kind"] == "input"
    tool = (fuzzer_of(store, record, options.program) if is_input else
            tool or Program(options.program or built_program()))
    if options.minimize:
        if not store.is_writable:
            raise Refused(f"{store.shown} is read-only, so it cannot keep a minimized trace")
        finish.shorten(store, tool, name, record)
    path = store.exhibits(name)[0]
    if options.promote:
        promoted = promote.promote_input if is_input else promote.promote_trace
        print(promoted(tool, path, options.as_name or promote.name_for(name)))
    elif options.good:
        print(bisect_it(tool, record, path, options))
    elif is_input:
        show_input(tool, path)
    else:
        show(store, tool, name, path, options.out)
    return finish.GOOD


def main(words, _):
    try:
        return work(parse_options(words))
    except (Refused, promote.Unfit, bisect.Unbuilt, OSError) as refused:
        print(f"{called.CAMPAIGN} trace: {refused}", file=sys.stderr)
    except subprocess.CalledProcessError as failed:
        print(f"{called.CAMPAIGN} trace: {failed.stderr.strip()}",
              file=sys.stderr)
    return finish.REFUSED

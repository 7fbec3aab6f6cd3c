"""The mode `pr`: ten minutes for a change, spent where it is."""

import functools
import pathlib
import re
import subprocess

from harness.campaign import bisect, called, coverage, frequency
from harness.campaign.bisect import git
from harness.campaign.build import RAFTPROOF, SERVER_SIMULATION, require_checkout
from harness.campaign.commands import batch
from harness.campaign.commands.options import add_build, parser_of_campaigns
from harness.campaign.engines import choose, table
from harness.campaign.engines.strategies import GUIDED, MIXED, NODE, strategies_of
from harness.campaign.fixes import Status
from harness.campaign.shares import weights_of
from harness.campaign.store import Refused
from harness.campaign.wording import count

SECONDS = 600
NEAR_PERCENT, FAR_PERCENT, NODE_PERCENT = 65, 10, 25  # Of the time.
DESCRIPTION = f"""\
Tests the change since --base.

    {called.CAMPAIGN} pr --base main --for 5m

The engines that cover the changed functions, as measured by the `coverage`
mode, get most of the time. The other engines get a small share, and their
fuzz targets are not built. The threaded node keeps at least a quarter of the
time.

A violation that occurs with the change fails the campaign unless it is
acknowledged or reproduces on the merge base. Those fail it if the change has
them more often than the merge base, in equally many runs (p < 0.01). The merge
base is built only for these checks.

For a state machine or a subject, name the earlier version with --base-program
or --base-subject. With --build, the merge base of your repository is built."""
HUNK = re.compile(r"^@@ -\S+ \+(\d+)(?:,(\d+))? @@")


def changed_lines(diff):
    """(path, first, last) of each hunk of `git diff -U0`, as the files are now.
    Where lines were only taken out, those beside them count."""
    found, path = [], None
    for line in diff.splitlines():
        if line.startswith("+++ "):
            path = line[4:].removeprefix("b/")
        elif hunk := HUNK.match(line):
            first, count = int(hunk[1]), int(hunk[2] or 1)
            found.append((path, first, first + max(count, 1) - 1))
    return found


def merge_base(options):
    """Raises Refused if there is none."""
    try:
        return git("merge-base", options.base, "HEAD", cwd=bisect.repository_of(options))
    except subprocess.CalledProcessError as failed:
        raise Refused(f"--base {options.base}: {failed.stderr.strip()}")


def base_of(options):
    """The commit to compare with, and the tree that has its program. Raises Refused or OSError."""
    if (options.base_subject is None) != (options.subject is None) and not options.build:
        raise Refused("--subject needs --base-subject or --build, and --base-subject needs --subject")
    if options.build and (options.base_program or options.base_subject or not (options.program or options.subject)):
        raise Refused("--build needs --program or --subject, and no other base")
    if options.base_program or options.base_subject:
        return "", bisect.GivenBase(options)
    if not options.build:
        require_checkout("this mode without --base-program, --base-subject or --build")
    return merge_base(options), bisect.tree_for(options)


def favor(engines, near):
    """Sets the weights. `near` has the names of those that cover the change."""
    usual = weights_of(engines)
    for is_near, percent in ((True, NEAR_PERCENT), (False, FAR_PERCENT)):
        group = [one for one in engines if ((one.target or one.name) in near) == is_near]
        total = sum(usual[one.name] for one in group)
        for one in group:
            one.weight = percent * usual[one.name] / total + NODE_PERCENT * (one.name == NODE)


def pick(store, program, options, run_options, say):
    """Engines that reach the change come first."""
    engines = choose.choose(store, program, options, run_options, say)
    if options.base_program or options.build:
        return engines
    if program.machine:
        raise Refused("a state machine needs --base-program or --build")
    changed = changed_lines(git("diff", "-U0", merge_base(options)))
    record = store.coverage()
    if record is None:
        say(f"the store has no coverage data (run `{called.CAMPAIGN} "
            "coverage`), so all engines share the time")
        return engines
    near, touched = coverage.reached_by(record, changed)
    say(f"{count(len(touched), 'function')} changed; covered by: "
        f"{', '.join(sorted(near)) or 'no engine'}")
    rows = table.fuzz_rows()
    there = {engine.target or engine.name for engine in engines}
    wanted = [name for name in rows if name in near - there]
    if wanted and not options.engines and options.strategy is None:
        context = table.Context(program, store, run_options, options.flags,
                                table.build(rows, wanted))
        engines += [rows[name].make(context) for name in wanted]
    # Up to release 0.8.0, the mode `coverage` measured each strategy instead.
    if near & {GUIDED, *strategies_of(program)}:
        near.add(MIXED)
    if near:
        favor(engines, near)
    return engines


def not_on_the_base(store, tree, commit, program, red, say):
    """Leaves out the violations that the merge base has, too."""
    shown = {name: store.exhibits(name)[0] for name in red
             if store.exhibits(name)}
    old = []
    for name, path in shown.items():
        try:
            if bisect.falls_at(tree, commit, red[name], path, program):
                old.append(name)
                say(f"{name}: also reproduces on the merge base")
        except bisect.Unbuilt as unbuilt:
            say(f"{name} counts as new because it cannot be checked "
                f"on the merge base: {unbuilt}")
    return {name: row for name, row in red.items() if name not in old}


def worsened(store, tree, commit, program, options, campaign, red):
    """The other violations that the campaign saw and the change has more often."""
    say, stored = campaign.watch.say, store.falls()
    given = ["--seed", str(campaign.plan.start), *options.rest]
    known = {name: frequency.options_for(store, program, name, given)
             for name, record in stored.items() if name in campaign.fallen
             and name not in red and record["kind"] == "schedule"}
    if not known:
        return {}
    try:
        base = bisect.program_at(tree, commit, RAFTPROOF)
        if any(program.needs_servers(word) for words in known.values() for word in words):
            bisect.program_at(tree, commit, SERVER_SIMULATION)
    except bisect.Unbuilt as unbuilt:
        say(f"their frequencies are not compared: {unbuilt}")
        return {}
    return {name: stored[name] for name in frequency.more_frequent(
        base, program, known, options.seconds / 10, say)}


def judge(commit, tree, store, program, options, campaign, statuses, red):
    """The violations that the change has brought, or made more frequent."""
    red = {name: record for name, record in red.items()
           if name in campaign.fallen or statuses.get(name) is Status.FAILS}
    if not red and not campaign.fallen:
        return {}
    campaign.watch.say("comparing with the merge base ...")
    with tree:
        red = not_on_the_base(store, tree, commit, program, red, campaign.watch.say)
        return red | worsened(store, tree, commit, program, options, campaign, red)


def main(words, _):
    parser = parser_of_campaigns(
        DESCRIPTION, "--base --base-program --base-subject --build", usual="10m")
    parser.prog = f"{called.CAMPAIGN} pr"
    parser.add_argument("--base", default="origin/main", metavar="REF",
                        help="the branch that the change will be merged into "
                        "(default: origin/main)")
    parser.add_argument("--base-program", type=pathlib.Path, metavar="FILE",
                        help="the --program before the change")
    parser.add_argument("--base-subject", metavar="COMMAND",
                        help="the --subject before the change")
    add_build(parser)
    parser.set_defaults(seconds=SECONDS)
    options, _ = parser.parse_known_args(batch.split(words)[0])
    try:
        base = base_of(options)
    except (Refused, OSError) as refused:
        parser.exit(2, f"{parser.prog}: {refused}\n")
    return batch.campaign(parser, words, "pr", pick, functools.partial(judge, *base))

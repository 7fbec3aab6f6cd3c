"""The mode `pr`: ten minutes for a change, spent where it is."""

import collections
import functools
import pathlib
import re

from harness.campaign import bisect, called, coverage, falls, frequency, git, seeds, trace_set
from harness.campaign.build import require_checkout
from harness.campaign.commands import batch
from harness.campaign.commands.options import add_build, parser_of_campaigns
from harness.campaign.engines import choose, table
from harness.campaign.engines.strategies import GUIDED, MIXED, NODE, strategies_of
from harness.campaign.settings import settings_in
from harness.campaign.shares import weights_of
from harness.campaign.store import Refused
from harness.campaign.wording import count
from harness.support.paths import ROOT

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
acknowledged or its trace fails on the merge base with the same signature.
Those fail it if the change has them more often than the merge base, in equally
many runs (p < 0.01). The merge base is built in a clone, only for these checks.

For a state machine or a subject, name the earlier version with --base-program
or --base-subject. With --build, the merge base of your repository is built."""
HUNK = re.compile(r"^@@ -\S+ \+(\d+)(?:,(\d+))? @@")


def changed_lines(diff):
    """(path, first, last) of each hunk of `git diff -U0`, as the files are now.
    Where lines were only taken out, those beside them count."""
    found, path = [], None
    for line in diff.splitlines():
        if line.startswith(("+++ b/", "+++ /dev/null")):
            path = line.removeprefix("+++ b/").rstrip("\t")
        elif hunk := HUNK.match(line):
            first, count = int(hunk[1]), int(hunk[2] or 1)
            found.append((path, first, first + max(count, 1) - 1))
    return found


def merge_base(repository, base):
    """Raises Refused if there is none."""
    return git.run(repository, "merge-base", git.commit_of(repository, base), "HEAD")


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
    tree = bisect.tree_for(options)
    return merge_base(tree.repository, options.base), tree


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
    # Unlike `git diff`, this command does not follow the user's settings.
    changed = changed_lines(git.run(ROOT, "diff-index", "-U0", merge_base(ROOT, options.base)))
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


def failed_traces(findings, name):
    """Those outside the fault model say nothing about a failure inside it."""
    stored = trace_set.traces(findings.store, name, trace_set.record_of(findings.store, name))
    failed = [one for one in stored if one.file in findings.files[name]] or [findings.shown(name)]
    return [one for one in failed if one.origin["inside"]] or failed


def excuse_those_of_the_base(tree, commit, names, findings, say):
    for name in sorted(names):
        try:
            if bisect.falls_at(tree, commit, traces := failed_traces(findings, name)):
                findings.failing.remove(name)
                findings.states[name], findings.excuses[name] = falls.KNOWN, traces[0].origin["inside"]
                say(f"{name}: also reproduces on the merge base")
        except bisect.Unbuilt as unbuilt:
            say(f"{name} counts as new because it cannot be checked "
                f"on the merge base: {unbuilt}")


def searches_of(examination, options):
    """The excused violations, by the engines and settings that found them. No search has
    found the trace of an acknowledgement, so it gets the campaign's own."""
    findings, rows = examination.findings, frequency.rows_of(examination.program)
    searches = collections.defaultdict(dict)
    for name in sorted(findings.states.keys() - findings.failing):
        traces = failed_traces(findings, name)
        found = {one.origin["engine"]: one.origin["settings"] for one in traces if one.origin["engine"]}
        found = found or {engine: options.rest for engine in list(examination.engines)[:1]}
        for engine, words in found.items():
            if engine in rows:
                searches[engine, *settings_in(words)][name] = traces[0]
            else:
                examination.say(f"{name}: its frequency is not compared, because {engine} has no runs to count")
    return searches


def fail_the_more_frequent(tree, commit, examination, options):
    """Yields a doubt for each comparison that could not take place."""
    campaign = examination.campaign
    first = seeds.take_block(campaign.store, campaign.plan.start, campaign.plan.shard[0])
    for (engine, *settings), traces in searches_of(examination, options).items():
        try:
            base = bisect.tool_at(tree, commit, next(iter(traces.values())))
            (runs_before, before), (runs, after) = frequency.compare(
                base, examination.program, engine, settings, first, options.seconds / 10)
            if not runs:
                raise bisect.Unbuilt(f"the engine {engine} failed on one of the commits")
        except bisect.Unbuilt as unbuilt:
            yield f"the frequency of {', '.join(traces)} is not compared: {unbuilt}"
            continue
        for name in traces:
            old, new = min(before[name], runs_before), min(after[name], runs)
            p = frequency.p_value(old, runs_before, new, runs)
            examination.say(f"{name}: in {new:,} of {runs:,} runs of {engine}, and in {old:,} of "
                            f"{runs_before:,} on the merge base (p = {p:.2g})")
            if p < frequency.SIGNIFICANCE:
                examination.findings.failing.add(name)


def judge(commit, tree, examination, options):
    """Leaves as failing what the change has brought, or made more frequent. Returns doubts."""
    findings = examination.findings
    if not findings.states:
        return []
    examination.say("comparing with the merge base ...")
    with tree:
        compared = set()
        # The other traces of an excused violation are yet to be replayed, and may show more.
        while names := findings.failing - compared:
            compared |= names
            excuse_those_of_the_base(tree, commit, names, findings, examination.say)
            examination.replay_stored()
        return list(fail_the_more_frequent(tree, commit, examination, options))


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

"""The mode `pr`: ten minutes for a change, spent where it is."""

import re
import subprocess

from harness.campaign import bisect, called, coverage, frequency
from harness.campaign.bisect import git
from harness.campaign.build import RAFTPROOF, SERVER_SIMULATION
from harness.campaign.commands import batch
from harness.campaign.commands.options import parser_of_campaigns
from harness.campaign.engines import choose, table
from harness.campaign.fixes import Status
from harness.campaign.program import needs_servers
from harness.campaign.store import Refused
from harness.campaign.wording import count
from harness.support.installation import HAS_CHECKOUT, needs_checkout

SECONDS = 600
DESCRIPTION = """\
Tests the change since --base. The engines that cover the changed functions, as
measured by the `coverage` mode, get most of the time. The other engines get a
minimum share, and their fuzz targets are not built. The threaded node keeps at
least a quarter of the time.

A violation that occurs with the change fails the campaign unless it is
acknowledged or reproduces on the merge base. Those fail it if the change has
them more often than the merge base, in equally many runs (p < 0.01). The merge
base is built only for these checks."""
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


def merge_base(base):
    """Raises Refused if there is none."""
    try:
        return git("merge-base", base, "HEAD")
    except subprocess.CalledProcessError as failed:
        raise Refused(f"--base {base}: {failed.stderr.strip()}")


def pick(store, program, options, run_options, say):
    """Engines that reach the change come first."""
    changed = changed_lines(git("diff", "-U0", merge_base(options.base)))
    record = store.coverage()
    engines = choose.choose(store, program, options, run_options, say)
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
    for engine in engines:
        engine.floor_only = bool(near) and (
            engine.target or engine.name) not in near
    return engines


def not_on_the_base(store, base, red, say):
    """Leaves out the violations that the merge base has, too."""
    shown = {name: store.exhibits(name)[0] for name in red
             if store.exhibits(name)}
    if not shown:
        return red
    say("building the merge base ...")
    commit, old = merge_base(base), []
    with bisect.Tree() as tree:
        for name, path in shown.items():
            try:
                if bisect.falls_at(tree, commit, red[name], path):
                    old.append(name)
                    say(f"{name}: also reproduces on the merge base")
            except bisect.Unbuilt as unbuilt:
                say(f"{name} counts as new because it cannot be checked "
                    f"on the merge base: {unbuilt}")
    return {name: row for name, row in red.items() if name not in old}


def worsened(store, program, options, campaign, red):
    """The other violations that the campaign saw and the change has more often."""
    say, stored = campaign.watch.say, store.falls()
    given = ["--seed", str(campaign.plan.start), *options.rest]
    known = {name: frequency.options_for(store, name, given)
             for name, record in stored.items() if name in campaign.fallen
             and name not in red and record["kind"] == "schedule"}
    if not known:
        return {}
    say("comparing known violations with the merge base ...")
    with bisect.Tree() as tree:
        try:
            base = bisect.program_at(tree, merge_base(options.base), RAFTPROOF)
            if any(needs_servers(word) for words in known.values() for word in words):
                tree.built(merge_base(options.base), SERVER_SIMULATION)
        except bisect.Unbuilt as unbuilt:
            say(f"their frequencies are not compared: {unbuilt}")
            return {}
        return {name: stored[name] for name in frequency.more_frequent(
            base, program, known, options.seconds / 10, say)}


def judge(store, program, options, campaign, statuses, red):
    """The violations that the change has brought, or made more frequent."""
    red = not_on_the_base(store, options.base, {
        name: record for name, record in red.items()
        if name in campaign.fallen or statuses.get(name) is Status.FAILS}, campaign.watch.say)
    return red | worsened(store, program, options, campaign, red)


def main(words, _):
    parser = parser_of_campaigns(DESCRIPTION, usual="10m")
    parser.prog = f"{called.CAMPAIGN} pr"
    parser.add_argument("--base", default="origin/main", metavar="REF",
                        help="the branch that the change will be merged into "
                        "(default: origin/main)")
    parser.set_defaults(seconds=SECONDS)
    options, _ = parser.parse_known_args(batch.split(words)[0])
    if not HAS_CHECKOUT:
        parser.exit(2, f"{parser.prog}: {needs_checkout('this mode')}\n")
    return batch.campaign(parser, words, "pr", pick, judge)

"""The mode `batch`: engines look for falls until the time is over."""

import dataclasses
import json
import shutil
import sys

from harness.campaign import acknowledged, finish, goals, records, server, settings, summary, verdict
from harness.campaign.campaign import Campaign, Plan
from harness.campaign.commands.opening import open_for_campaign
from harness.campaign.engines import choose, subjects, table
from harness.campaign.engines.strategies import SERVER, is_plain, refusal_of
from harness.campaign.examination import Examination
from harness.campaign.progress import Progress, tell
from harness.campaign.recover import recover
from harness.campaign.retirement import Retirement
from harness.campaign.signals import cut_short, on_signals
from harness.campaign.store import SUBJECT_PLACEHOLDER, Refused, usable_folder

ENDED_EARLY = "an excused violation ended the search early; omit --until-violation"


def run_options(options, rest):
    """What `raftproof run` is told besides its seeds and limits."""
    # An engine would also stop at an excused violation.
    has_excuses = options.acknowledged and any(acknowledged.read(options.acknowledged))
    return [*rest, *["--until-violation"] * (options.until_violation and not has_excuses)]


def check_run_options(program, words, engines):
    """Raises Refused with what `raftproof run` says of them, if it does."""
    if engines == [SERVER]:
        return  # It has settings of its own, and choose.py checks them.
    if not is_plain(program, words) and (refusal := refusal_of(program, words)):
        raise Refused(refusal)


def without_command(words):
    """The command line, with a placeholder for the adapter's command."""
    words = [part for word in words for part in (
        word.split("=", 1) if word.startswith("--subject=") else [word])]
    return [SUBJECT_PLACEHOLDER.split()[1] if before == "--subject" else word
            for before, word in zip(["", *words], words)]


def plan_of(options, words, rows, program, engines):
    offered = table.offered(rows, program)
    idle = set(offered) - {engine.target or engine.name for engine in engines}
    has_more = not choose.wants_all(options) and any(
        rows[name].use is table.Use.LONG for name in idle)
    return Plan(seconds=options.seconds, jobs=options.jobs, start=options.seed,
                shard=options.shard, runs=options.runs,
                actions=options.actions, mode=options.mode,
                until_violation=options.until_violation, minimizes=not options.no_minimize,
                options=without_command(words), offered=offered, has_more_engines=has_more,
                invariants=program.invariants(),
                settings=settings.requested_in(options.rest),
                replayers=[*(engine.name for engine in engines), *[SERVER] * program.has_servers()])


def copy_out(traces, folder):
    for trace in traces:
        if trace.path:
            shutil.copyfile(trace.path, folder / f"{trace.name}{trace.path.suffix}")


def take_steps(campaign, program, options, judge):
    """Replays, searches and minimizes. Returns the arguments of Campaign.close."""
    examination, findings = Examination(campaign, program), campaign.findings
    retirement, plan, doubts = Retirement(examination), campaign.plan, examination.doubts
    with records.locked(campaign.store.path / "work/begins"):  # Another one may begin on this store.
        examination.begin()
    if options.acknowledged:
        examination.excuse(options.acknowledged)
    examination.replay_stored()
    retirement.search_all()
    campaign.use(dataclasses.replace(plan, seconds=plan.seconds / 2 + retirement.seconds_left),
                 examination.engines.values())
    campaign.run()
    campaign.watch.clear()
    if campaign.stopped:  # By a signal, or a full disk.
        return None, doubts
    has_ended_early = campaign.must_end()
    # Only now is it known whether its runs leave the fault model. Other campaigns may have added traces.
    examination.replay_stored()
    if not options.no_minimize:
        seen = map(findings.shown, sorted(findings.states, key=lambda name: name not in findings.failing))
        for name, file in finish.shorten_each(campaign.store, seen, examination.tool_for, campaign.watch.say).items():
            findings.files[name].add(file)
    if judge:
        doubts += judge(examination, options)
    retirement.search_all()
    return retirement.finish(), doubts + [ENDED_EARLY] * (has_ended_early and not findings.failing)


def conduct(campaign, program, options, judge):
    """Returns the exit code."""
    store, results = campaign.store, ()
    try:
        with cut_short(campaign.stop):
            results = take_steps(campaign, program, options, judge)
        if options.out:
            copy_out(map(campaign.findings.shown, campaign.findings.failing), options.out)
    except OSError as error:
        campaign.end_by(error)
    campaign.watch.clear()
    run = campaign.close(*results)
    judged = verdict.of_campaign(store, run)
    if options.json:
        lines = [json.dumps({**run, **goals.LeftOut([run]).facts(), "doubts": judged.doubts,
                             "violations_left_out": judged.left_out,
                             "verdict": judged.word, "sentence": judged.sentence})]
    else:
        lines = summary.words(store, campaign, run, judged, options.counters, options.acknowledged)
    tell(sys.stdout, *lines)
    return judged.exit_code


def split(words):
    """What stands after a `--` is for libFuzzer."""
    if "--" not in words:
        return words, []
    at = words.index("--")
    return words[:at], words[at + 1:]


def campaign(parser, words, mode, pick, judge=None):
    """A campaign from the command line to its exit code. `pick` chooses engines
    as choose.choose does. `judge` may excuse violations, and returns doubts."""
    ours, flags = split(words)
    options, rest = parser.parse_known_args(ours)
    options.flags, options.rest, options.mode = flags, rest, mode
    progress = Progress()
    try:
        choose.announce_build(options, progress.say)
        store, program = open_for_campaign(options, progress.say)
        if options.seconds >= choose.LONG_SECONDS:
            progress.store = store
        if options.out:
            usable_folder(options.out)
        if store.has_server():
            pick, rows = server.choose, {}
        elif store.subject():
            pick, rows = subjects.choose, subjects.rows_of(program)
        else:
            rows = table.rows(program)
        if rows:  # A server has checked its options.
            check_run_options(program, rest, options.engines)
        engines = pick(store, program, options, run_options(options, rest),
                       progress.say)
        store.accept_damage()
        with records.locked(store.path / "work/begins"):
            for killed in recover(store):
                progress.say(f"recovered the results of killed campaign {killed}")
        running = Campaign(store, plan_of(options, words, rows, program, engines),
                           engines, program.build, progress)
    except (Refused, choose.Unknown, OSError) as refused:
        print(f"{parser.prog}: {refused}", file=sys.stderr)
        return finish.REFUSED
    progress.say(f"campaign {running.name}, --seed {running.plan.start}")
    with on_signals(running.stop):
        return conduct(running, program, options, judge)

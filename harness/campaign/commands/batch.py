"""The mode `batch`: engines look for falls until the time is over."""

import json
import shutil
import sys

from harness.campaign import (acknowledged, falls, finish, fix_search, goals,
                              server, summary, verdict)
from harness.campaign.begin import begin
from harness.campaign.campaign import Campaign, Plan
from harness.campaign.commands.opening import open_for_campaign
from harness.campaign.engines import choose, subjects, table
from harness.campaign.engines.strategies import SERVER, is_plain, refusal_of
from harness.campaign.fixes import Status
from harness.campaign.progress import Progress, tell
from harness.campaign.signals import cut_short, on_signals
from harness.campaign.store import SUBJECT_PLACEHOLDER, Refused, usable_folder


def run_options(options, rest):
    """What `raftproof run` is told besides its seeds and limits."""
    ending = ["--until-violation"] if options.until_violation else []
    return [*rest, *ending]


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
                settings=fix_search.settings_of(options.rest).set,
                acknowledged=options.acknowledged.names if options.acknowledged else ())


def copy_out(store, red, folder):
    for name in red:
        for path in store.exhibits(name)[:1]:
            shutil.copyfile(path, folder / f"{name}{path.suffix}")


def conclude(store, program, campaign, options, statuses, judge):
    """Says what came of it. Returns the exit code."""
    red = finish.failing(store, campaign, statuses)
    campaign.watch.clear()
    try:
        if not campaign.stopped:  # By a signal, or a full disk.
            with cut_short(campaign.stop):
                fix_search.confirm(store, program, campaign, statuses)
                red = finish.failing(store, campaign, statuses)
                if not options.no_minimize:
                    finish.shorten_each(store, program, campaign.engines, red,
                                        campaign.watch.say)
                if judge:
                    red = judge(store, program, options, campaign, statuses, red)
        if options.out:
            copy_out(store, red, options.out)
    except OSError as error:
        campaign.end_by(error)
    stored = store.falls()
    run = campaign.close(
        told=red, excused={name for name, record in stored.items()
                           if name not in red and falls.state(record) != falls.FIXED},
        traces_pass={name for name, status in statuses.items()
                     if name not in stored and status is Status.PASSES})
    judged = verdict.judge(store, [run], store.runs().values(), own=True)
    if options.json:
        lines = [json.dumps({**run, **goals.LeftOut([run]).facts(), "doubts": judged.doubts,
                             "verdict": judged.word, "sentence": judged.sentence})]
    else:
        lines = summary.words(store, campaign, run, judged, options.counters,
                              acknowledged.advice(options.acknowledged))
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
    as choose.choose does. `judge` returns the violations that fail it instead."""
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
        early = []  # Signals.
        statuses = {}
        with cut_short(early.append):
            statuses = begin(store, program, engines, progress.say)
        running = Campaign(store, plan_of(options, words, rows, program, engines),
                           engines, program.build, progress)
    except (Refused, choose.Unknown, OSError) as refused:
        print(f"{parser.prog}: {refused}", file=sys.stderr)
        return finish.REFUSED
    progress.say(f"campaign {running.name}, --seed {running.plan.start}")
    for name in early:
        running.stop(name)
    with on_signals(running.stop):
        running.run()
        return conclude(store, program, running, options, statuses, judge)

"""What a campaign does before its first slice: it looks which of the known
falls still fall, so that it knows a new one, and one that came back, when it
sees them."""

import os
import time

from harness.campaign import coarse_keys, falls, losses, occurrences, records
from harness.campaign.engines.engine import fell_in
from harness.campaign.fixes import Status, replay, status_of
from harness.campaign.recover import recover
from harness.campaign.store import SCHEDULES, UNSORTED
from harness.campaign.wording import count

AFTER_A_KILL = "found-after-a-kill"  # In the place of a campaign.
SECONDS = 60  # For all replays together.


def identify(store, program, engines, say):
    """Files that killed campaigns left become falls, if they are any; those of
    a fuzz target when it runs."""
    for folder in sorted((store.path / UNSORTED).glob("*")):
        files = records.files_in(folder)
        asked = [engine for engine in engines if engine.target == folder.name]
        if folder.name == SCHEDULES:
            for path in files:
                if fell := fell_in(program, path):
                    if program.tests_user_code:
                        fell.signature = coarse_keys.signature_in(store, fell.signature, fell.evidence)
                    keep(store, fell, "a killed campaign", program.build_for(path), ".textproto")
                path.unlink()
        elif asked:
            for path in files:
                identify_input(store, program, asked, path)
        elif files:
            say(f"{count(len(files), 'possibly failing input')} not checked "
                f"yet; to check, run with --engines {folder.name}")


def identify_input(store, program, engines, path):
    """Any build of its target may have written it."""
    for engine in engines:
        if fell := engine.falls_with(path):
            keep(store, fell, engine.name,
                 engine.build if fell.kind == "input" else program.build)
            path.unlink()
            return
    aside = store.path / "quarantine" / path.parent.name / path.name
    aside.parent.mkdir(exist_ok=True)
    os.replace(path, aside)


def keep(store, fell, engine, build, ending=""):
    name = falls.name_of(fell.signature)
    exhibit = store.add_exhibit(name, fell.exhibit.read_bytes(), ending)
    if store.read(store.path / f"falls/{name}.json"):
        return  # It was noted before the kill.
    record = falls.fall(fell.signature, kind=fell.kind,
                        inside_atlas=fell.inside_atlas,
                        black_box=fell.black_box)
    command = fell.command.replace(fell.exhibit.name, str(exhibit))
    record["sightings"][AFTER_A_KILL] = falls.sighting(
        round(time.time(), 3), engine, fell.seed, build, command,
        fell.evidence)
    store.add_fall(record)


def restore_records(store, program, say):
    """Replays the traces that have lost their record, and makes a new one if they
    fail. Inputs are left to `identify`. Returns the Status of the other traces."""
    statuses = {}
    for name in losses.without_record(store, store.falls()):
        for path in store.exhibits(name):
            if path.suffix != program.trace_suffix:
                store.add_input(name.rpartition("-")[0], path.read_bytes(), UNSORTED)
            elif fell := fell_in(program, path):
                fell.signature = occurrences.with_name(fell.signature, name)
                keep(store, fell, "a trace without a record", program.build_for(path), path.suffix)
                statuses[name] = Status.MASKED
            elif statuses.get(name, Status.PASSES) is Status.PASSES:
                statuses[name] = replay(program, path, "")
        if name in store.falls():
            say(f"{name}: restored its record from its trace")
            statuses.pop(name, None)
        elif name in statuses:
            say(f"{name} has lost its record: {statuses[name].value}")
    return statuses


def look_at_known(store, program, engines, say):
    """Replays what is known, first what was not replayed for longest, and says
    what came of it, and which were not asked. Returns each one's Status."""
    end = time.monotonic() + SECONDS
    statuses = {}
    for name, record in sorted(store.falls().items(), key=lambda row: (
            falls.last_replay(row[1]), -falls.last(row[1]))):
        status = statuses[name] = (Status.LATE if time.monotonic() > end else
                                   status_of(store, program, engines, name, record))
        if status in (Status.MASKED, Status.UNCHECKED, Status.BROKEN, Status.INAPPLICABLE):
            say(f"{name}: {status.value}")
        if status not in (Status.FAILS, Status.PASSES):
            continue
        fell = status is Status.FAILS
        build = program.build_for(*store.exhibits(name))
        if record["kind"] != "schedule":
            build = falls.who_asks(record, engines).build
        now = round(time.time(), 3)
        record = store.add_fall(falls.replayed(record, build, now, True) if fell
                                else falls.passed(record, build, now))
        commit = falls.since(record)
        since = f" since {commit}" if commit else ""
        say(f"{name}: " + ("still reproduces" if fell else
                           f"does not reproduce{since}"))
    for status, why in (
            (Status.LATE, f"the {SECONDS} s limit was reached; they go first "
             "next time"),
            (Status.UNAVAILABLE, Status.UNAVAILABLE.value)):
        if names := [name for name in statuses if statuses[name] is status]:
            say(f"not replayed ({why}): {' '.join(names)}")
    return statuses


def begin(store, program, engines, say):
    # Another one may begin on this store, too.
    with records.locked(store.path / "work/begins"):
        for campaign in recover(store):
            say(f"recovered the results of killed campaign {campaign}")
        coarse_keys.refine(store, program, say)
        statuses = restore_records(store, program, say)
        identify(store, program, engines, say)
    return statuses | look_at_known(store, program,
                                    {engine.name: engine for engine in engines}, say)

"""What shows a violation to people who have the report, but not the store: its
trace or input beside it, the command that replays that, and of a trace a page."""

import os
import shlex
import shutil

from harness.campaign import failure, falls
from harness.campaign.build import built_program
from harness.campaign.engines import targets, trials
from harness.campaign.program import Program
from harness.campaign.store import Refused, usable_folder
from harness.support.installation import HAS_CHECKOUT
from harness.support.paths import ROOT


def folder_for(store, out):
    """Makes the folder of a report. Raises Refused."""
    if not out and not os.access(store.shown, os.W_OK):
        raise Refused(f"{store.shown} is read-only; name a folder with --out")
    usable_folder(folder := out or store.shown / "report")
    return folder


def file_of(trace):
    """The name of its copy in a report's folder."""
    return trace.path and f"{trace.name}{trace.path.suffix or '.input'}"


def copy_trace(trace, folder):
    return shutil.copyfile(trace.path, folder / file_of(trace))


def replay_command(store, trace):
    """For the report's folder, or a copy of it. Empty if there is none."""
    kind, engine, in_checkout = trace.record["kind"], trace.origin["engine"], f"env -C {shlex.quote(str(ROOT))}"
    if kind == "property":
        return f"{in_checkout} {trace.record['first']['command']}" * HAS_CHECKOUT
    if not trace.path:
        return failure.first_run(store, trace.record, anywhere=True) * ("_fuzz" not in engine)
    file = shlex.quote(file_of(trace))
    if kind == "input":
        label = HAS_CHECKOUT and targets.targets().get(targets.target_of(engine))
        config = targets.config_of(targets.replayer_of(engine))
        return f'{in_checkout} bazel run {config} {label} -- "$PWD"/{file}' if label else ""
    if store.has_server():
        return trials.replay_command(store.subject_option(), file_of(trace))
    subject = f" {store.subject_option(anywhere=True)}" if store.subject() else ""
    return f"{shlex.quote(failure.program_anywhere(store))} replay {file}{subject}"


def write_page(store, program, path, **options):
    """Beside the trace. Returns its name, or None."""
    page = path.with_suffix(program.page_suffix)
    page.unlink(missing_ok=True)
    program.run("view", path, "--html", page, **options,
                environment={"RAFTPROOF_PAGE_PROGRAM": failure.program_anywhere(store)})
    return page.name if page.exists() else None


def add_pages(store, rows, folder, program, say):
    """Copies the traces, and notes the pages of those that are not fixed in their
    rows. `program` is raftproof (a path or a Program), or None: then it is built,
    if anybody needs it."""
    shown = [row for row in rows if row["file"]]
    for row in shown:
        shutil.copyfile(store.path / row["exhibit"], folder / row["file"])
    schedules = [row for row in shown if row["kind"] == "schedule" and row["state"] != falls.FIXED]
    if not schedules:
        return
    if store.subject() and not isinstance(program, Program):
        say("to write the trace pages too, name the " +
            ("description with --server" if store.has_server() else "adapter with --subject"))
        return
    if store.program and not program:
        say("to write the trace pages too, name the state machine's program with --program")
        return
    try:
        raftproof = (program if isinstance(program, Program)
                     else Program(program or built_program()))
    except (Refused, OSError) as refused:
        say(f"cannot write the trace pages: {refused}")
        return
    for row in schedules:
        row["page"] = write_page(store, raftproof, folder / row["file"])

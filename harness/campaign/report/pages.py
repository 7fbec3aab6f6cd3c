"""What shows a new fall to people who have the report, but not the store: its
trace or input beside it, and of a trace a page."""

import os
import pathlib
import shlex
import shutil
import subprocess

from harness.campaign import called
from harness.campaign.build import built_program
from harness.campaign.engines import targets
from harness.campaign.program import Program
from harness.campaign.store import Refused
from harness.support.installation import HAS_CHECKOUT


def replay_command(store, row, folder):
    """For the current directory. None if there is none."""
    path, here = folder.resolve() / row["file"], pathlib.Path.cwd()
    if row["kind"] != "schedule":
        engine = targets.replayer_of(store.falls()[row["name"]])
        label = HAS_CHECKOUT and here.is_relative_to(ROOT) and targets.targets().get(
            targets.target_of(engine))
        if not label:
            return None
        file = shlex.quote(os.path.relpath(path))
        return f'bazel run {targets.config_of(engine)} {label} -- "$PWD"/{file}'
    file = shlex.quote(str(path.relative_to(here) if path.is_relative_to(here) else path))
    if store.has_server():
        return f"{called.from_here(called.CHAOS)} {store.subject_option()} --replay {file}"
    subject = f" {store.subject_option()}" if store.subject() else ""
    program = shlex.quote(store.program) if store.program else called.from_here(called.RAFTPROOF)
    return f"{program} replay {file}{subject}"


def add_pages(store, rows, folder, program, say):
    """Notes in the rows of falls that are red what was written for them.
    `program` is raftproof (a path or a Program), or None: then it is built, if
    anybody needs it."""
    shown = [row for row in rows if row["red"] and row["exhibit"]]
    for row in shown:
        path = store.path / row["exhibit"]
        row["file"] = f"{row['name']}{path.suffix or '.input'}"
        shutil.copyfile(path, folder / row["file"])
        row["replay"] = replay_command(store, row, folder)
    schedules = [row for row in shown if row["kind"] == "schedule"]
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
    raftproof.called = store.program or raftproof.called
    for row in schedules:
        page = folder / f"{row['name']}{raftproof.page_suffix}"
        raftproof.run("view", folder / row["file"], "--html", page,
                      stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        row["page"] = page.name if page.exists() else None

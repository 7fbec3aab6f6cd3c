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
from harness.support.paths import ROOT


def program_anywhere(store):
    """How a shell calls the store's program, in any directory."""
    program = store.program or called.RAFTPROOF
    return os.path.abspath(program if store.program else ROOT / program) if "/" in program else program


def replay_command(store, row):
    """For the report's folder, or a copy of it. None if there is none."""
    file = shlex.quote(row["file"])
    if row["kind"] != "schedule":
        engine = targets.replayer_of(store.falls()[row["name"]])
        if not (label := HAS_CHECKOUT and targets.targets().get(targets.target_of(engine))):
            return None
        return f'env -C {shlex.quote(str(ROOT))} bazel run {targets.config_of(engine)} {label} -- "$PWD"/{file}'
    # The command of a subject or a server may have relative paths.
    in_folder = f"env -C {shlex.quote(os.getcwd())}"
    if store.has_server():
        return f'{in_folder} {called.from_here(called.CHAOS)} {store.subject_option()} --replay "$PWD"/{file}'
    program = shlex.quote(program_anywhere(store))
    if store.subject():
        return f'{in_folder} {program} replay "$PWD"/{file} {store.subject_option()}'
    return f"{program} replay {file}"


def add_pages(store, rows, folder, program, say):
    """Notes in the rows of falls that are red what was written for them.
    `program` is raftproof (a path or a Program), or None: then it is built, if
    anybody needs it."""
    shown = [row for row in rows if row["red"] and row["exhibit"]]
    for row in shown:
        path = store.path / row["exhibit"]
        row["file"] = f"{row['name']}{path.suffix or '.input'}"
        shutil.copyfile(path, folder / row["file"])
        row["replay"] = replay_command(store, row)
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
    raftproof.called = program_anywhere(store)
    here = pathlib.Path.cwd() if store.subject() else folder.resolve()
    for row in schedules:
        page = folder / f"{row['name']}{raftproof.page_suffix}"
        raftproof.run("view", os.path.relpath(folder.resolve() / row["file"], here), "--html", page.resolve(), cwd=here,
                      stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        row["page"] = page.name if page.exists() else None

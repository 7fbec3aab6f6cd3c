"""What shows a new fall to people who have the report, but not the store: its
trace or input beside it, and of a trace a page."""

import shutil
import subprocess

from harness.campaign.build import built_program
from harness.campaign.program import Program
from harness.campaign.store import Refused


def add_pages(store, rows, folder, program, say):
    """Notes in the rows of falls that are red what was written for them.
    `program` is raftproof (a path or a Program), or None: then it is built, if
    anybody needs it."""
    shown = [row for row in rows if row["red"] and row["exhibit"]]
    for row in shown:
        path = store.path / row["exhibit"]
        row["file"] = f"{row['name']}{path.suffix or '.input'}"
        shutil.copyfile(path, folder / row["file"])
    schedules = [row for row in shown if row["kind"] == "schedule"]
    if not schedules:
        return
    if store.subject() and not isinstance(program, Program):
        say("to write the trace pages too, name the adapter with --subject")
        return
    try:
        raftproof = (program if isinstance(program, Program)
                     else Program(program or built_program()))
    except (Refused, OSError) as refused:
        say(f"cannot write the trace pages: {refused}")
        return
    for row in schedules:
        page = folder / f"{row['name']}.html"
        raftproof.run("view", folder / row["file"], "--html", page,
                      stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        row["page"] = page.name if page.exists() else None

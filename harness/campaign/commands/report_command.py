"""The mode `report`: what the store knows, for people and for other tools."""

import argparse
import json
import os
import pathlib
import sys

from harness.campaign import called, records
from harness.campaign.commands.options import add_program, add_store
from harness.campaign.report.junit import junit
from harness.campaign.report.markdown import markdown
from harness.campaign.report.overview import overview
from harness.campaign.report.page import page
from harness.campaign.report.pages import add_pages
from harness.campaign.report.sarif import sarif
from harness.campaign.store import Refused, Store, usable_folder

FORMS = {"report.html": page, "report.md": markdown, "report.xml": junit,
         "report.sarif": sarif,
         "report.json": lambda view: json.dumps(view, indent=1) + "\n"}
DESCRIPTION = f"""Writes {', '.join(FORMS)}
about the last campaign, with all of its shards, and all that fell before; for
each new fall its trace or input, and of a trace a page. What
$GITHUB_STEP_SUMMARY names gets the Markdown, too."""


def write_report(store, folder, program, say):
    """Writes the report in every format. Returns its overview."""
    usable_folder(folder)
    view = overview(store)
    add_pages(store, view["falls"], folder, program, say)
    for name, form in FORMS.items():
        records.write_whole(folder / name, form(view))
    return view


def main(words, _):
    parser = argparse.ArgumentParser(
        prog=f"{called.CAMPAIGN} report", description=DESCRIPTION)
    add_store(parser)
    parser.add_argument("--out", type=pathlib.Path, metavar="DIR",
                        help="where (the store's report/)")
    add_program(parser)
    options = parser.parse_args(words)

    def say(line):
        print(line, file=sys.stderr)

    try:
        store = Store(options.store, say, read=True)
        folder = options.out or store.path / "report"
        view = write_report(store, folder, options.program, say)
        if summary := os.environ.get("GITHUB_STEP_SUMMARY"):
            with open(summary, "a") as file:
                file.write(markdown(view))
    except (Refused, OSError) as refused:
        print(f"{called.CAMPAIGN} report: {refused}", file=sys.stderr)
        return 2
    print(f"{view['verdict']}: {view['sentence']}\n{folder / 'report.html'}")
    return 0

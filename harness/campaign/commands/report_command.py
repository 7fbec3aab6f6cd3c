"""The mode `report`: what the store knows, for people and for other tools."""

import json
import os
import pathlib
import sys

from harness.campaign import called, records, server, subject, wording
from harness.campaign.commands.opening import open_existing
from harness.campaign.commands.options import add_program, add_store
from harness.campaign.report.junit import junit
from harness.campaign.report.markdown import markdown
from harness.campaign.report.overview import overview
from harness.campaign.report.page import page
from harness.campaign.report.pages import add_pages, folder_for
from harness.campaign.report.sarif import sarif
from harness.campaign.store import Refused
from harness.support.command_line import Parser

FORMS = {"report.html": page, "report.md": markdown, "report.xml": junit,
         "report.sarif": sarif,
         "report.json": lambda view: json.dumps(view, indent=1) + "\n"}
DESCRIPTION = f"""Writes {', '.join(FORMS)}.

    {called.CAMPAIGN} report --out report

The report covers every campaign of the CI run, or outside CI the last one, and
every violation in the store. Each violation also gets its trace or fuzz input, and
one that is not fixed an HTML page. If $GITHUB_STEP_SUMMARY is set, the Markdown is appended
to that file."""
EXIT_CODES = """Exit codes: 0 passed, 1 failed, 2 bad usage or input, 3 inconclusive."""


def write_forms(view, folder):
    for name, form in FORMS.items():
        records.write_whole(folder / name, form(view))


def write_report(store, folder, program, say, night=None):
    """Writes the report in every format. Returns its overview."""
    view = overview(store, night)
    add_pages(store, view["falls"], folder, program, say)
    write_forms(view, folder)
    return view


def main(words, _):
    parser = Parser(f"{called.CAMPAIGN} report", DESCRIPTION, epilog=EXIT_CODES)
    add_store(parser)
    parser.add_argument("--out", type=pathlib.Path, metavar="DIR",
                        help="output folder (default: report/ in the store)")
    add_program(parser)
    subject.add_subject(parser, "to write the pages of its traces")
    server.add_server(parser, "to write the timelines of its traces")
    options = parser.parse_args(words)

    def say(line):
        print(line, file=sys.stderr)

    try:
        store, program = open_existing(options, say)
        folder = folder_for(store, options.out)
        view = write_report(store, folder, program or options.program, say)
        if summary := os.environ.get("GITHUB_STEP_SUMMARY"):
            with open(summary, "a") as file:
                file.write(markdown(view))
    except (Refused, OSError) as refused:
        print(f"{called.CAMPAIGN} report: {refused}", file=sys.stderr)
        return 2
    print(f"{folder / 'report.html'}\n{wording.result(view)}")
    return view["exit_code"]

"""Tries the commands and the links of a report in a copy of its folder, for tests."""

import html
import json
import pathlib
import re
import shutil
import subprocess
import unittest
from xml.etree import ElementTree

INTRODUCED = r"run this in the folder of this report:(?:</p><pre>|\s+<pre>\s+|\s+)([^<\n]+)"


def moved(report: pathlib.Path, to: pathlib.Path) -> pathlib.Path:
    shutil.copytree(report, to)
    shutil.rmtree(report)
    return to


def commands_in(report: pathlib.Path) -> set[str]:
    """Of every format, which must agree, and of the traces' pages."""
    rows = json.loads((report / "report.json").read_text())["falls"]
    (sarif,) = json.loads((report / "report.sarif").read_text())["runs"]
    texts = [html.unescape((report / name).read_text()) for name in ("report.html", "report.md")]
    texts += "\n".join(ElementTree.parse(report / "report.xml").getroot().itertext()), "\n".join(
        result["message"]["text"] for result in sarif["results"])
    found = {row["replay"] for row in rows}
    for text in texts:
        assert {row["replay"] for row in rows if row["red"]} <= set(re.findall(INTRODUCED, text)) <= found, text
    for page in (report / row["page"] for row in rows if (row["page"] or "").endswith(".html")):
        text = page.read_text()
        if interactive := re.search(r'"replay":("(?:[^"\\]|\\.)*")', text):
            found.add(json.loads(interactive[1]))
        found.update(map(html.unescape, re.findall("<pre>([^<]*)</pre></article>", text)))
    return found


def check(test: unittest.TestCase, report: pathlib.Path, shown: str, commands: int,
          environment: dict[str, str] | None = None) -> None:
    """Each of so many commands prints `shown`, and leaves the report as it is."""
    before = (report / "report.json").read_bytes()
    links = re.findall('href="([^#"][^"]*)"', (report / "report.html").read_text())
    test.assertTrue(links)
    for link in links:
        target = (report / html.unescape(link)).resolve()
        test.assertTrue(target.is_file() and target.is_relative_to(report.resolve()), link)
    test.assertEqual(len(found := commands_in(report)), commands, found)
    for command in found:
        done = subprocess.run(command, shell=True, cwd=report, env=environment, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        test.assertIn(shown, done.stdout, command)
        test.assertEqual(done.returncode, 1, command)
    test.assertEqual((report / "report.json").read_bytes(), before)

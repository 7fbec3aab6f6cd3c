"""Checks the README's figures against the manual, and the manual's mutation
scores against the stored results.

claims_test.py RAFTPROOF
"""

import collections
import json
import re
import subprocess
import sys
import unittest

from harness.campaign.report.estimate import interval
from harness.support.paths import ROOT
from harness.support.stored_traces import facts

NUMBER = re.compile(r"\d+(?:[,.]\d+)*")
LINK_TARGET = re.compile(r"\]\([^)]*\)")


def section(page, title):
    """The text below a heading, up to the next heading."""
    text = (ROOT / page).read_text()
    return re.split(r"^#+ ", re.split(f"^#+ {title}\n", text, flags=re.MULTILINE)[1],
                    flags=re.MULTILINE)[0]


def benchmark(title):
    return section("docs/benchmarks.md", title)


def table(text):
    """The cells of each row, by the row's first cell."""
    rows = [[cell.strip(" `") for cell in line.strip("|").split("|")]
            for line in text.splitlines() if line.startswith("| ")]
    return {row[0]: row[1:] for row in rows}


def flat(text):
    return " ".join(LINK_TARGET.sub("", text).replace("[", "").replace("**", "")
                    .split())


def figures(*texts):
    """The numbers in the texts, whatever the words around them."""
    return collections.Counter(NUMBER.findall(flat(" ".join(map(str, texts)))))


def share_with_interval(part, whole):
    """The share in percent, with its 95% Wilson interval."""
    low, high = interval(part, whole)
    return f"{part / whole:.0%} ({low:.0%} to {high:.0%})"


def bugs_by_origin():
    """Counts the entries of docs/bugs-found.md by how their traces were made.
    Only the trace of a search names a strategy."""
    counts = collections.Counter()
    for entry in (ROOT / "docs/bugs-found.md").read_text().split("\n### ")[1:]:
        traces = re.findall(r"`(corpus/subjects/\S+\.textproto)`", entry)
        searched, = {bool(facts(sys.argv[1], ROOT / trace)["strategy"]) for trace in traces}
        assert searched != ("scripted" in entry), entry
        counts["search" if searched else "script"] += 1
    return counts


def reported_bugs():
    return sum("**Public report.**" in entry and "None found" not in " ".join(entry.split())
               for entry in (ROOT / "docs/bugs-found.md").read_text().split("\n### "))


def stored_releases():
    board = json.loads((ROOT / "corpus/bugs/scoreboard.json").read_text())
    return collections.Counter(
        row["release"] for bug in board["bugs"].values() for row in bug["engines"].values())


class ManualTest(unittest.TestCase):
    def test_the_mutation_score_is_that_of_the_scoreboard(self):
        board = json.loads(subprocess.run(
            (sys.argv[1], "bugs", "--json", "--folder", ROOT / "corpus/bugs"),
            check=True, capture_output=True).stdout)
        score = board["score"]
        campaigns = [bug["engines"]["campaign"] for bug in board["bugs"]
                     if bug["category"] == "scored" and bug["run"]
                     and "server" not in bug["engines"]]  # ci/hunt runs no campaign on those.
        expected = {
            "All": len(board["bugs"]),
            "Not scored: no effect on safety or liveness": score["equivalent"],
            "Not scored: out of the simulator's reach": score["unreachable"],
            "Scored": score["scored"],
            "Detected within 60 s": score["within_60_s"],
            "Detected within 10 s": score["within_10_s"],
            "Scored mutants that are run with special options": score["need_options"],
            ("Of those, detected by 20 million actions of the default campaign, "
             "without options"): sum(row["found"] > 0 for row in campaigns),
        }
        self.assertEqual(table(benchmark("Mutation score")), {
            "Mutants": ["Number"],
            **{name: [str(count)] for name, count in expected.items()}})

    def test_the_mutation_score_has_the_releases_of_the_stored_results(self):
        labels = re.findall(r"(\d+) of (?:release )?(\d+\.\d+\.\d+)", benchmark("Mutation score"))
        self.assertEqual({release: int(count) for count, release in labels}, stored_releases())

    def test_the_random_scores_follow_from_their_counts(self):
        rows = table(benchmark("Random mutants"))
        del rows["Folder"]
        counts = {name: list(map(int, row[:2])) for name, row in rows.items()}
        for name, (mutants, detected) in counts.items():
            self.assertEqual(rows[name][2], share_with_interval(detected, mutants), name)
        self.assertEqual(counts.pop("All"), list(map(sum, zip(*counts.values()))))

    def test_the_page_of_bugs_counts_searched_and_scripted_ones(self):
        bugs = bugs_by_origin()
        introduction = (ROOT / "docs/bugs-found.md").read_text().split("\n### ")[0]
        self.assertLessEqual(figures(*bugs.values(), bugs.total()), figures(introduction))


class ReadmeTest(unittest.TestCase):
    def test_every_figure_of_the_results_is_in_the_manual(self):
        written = {name: row[0] for name, row
                   in table(benchmark("Mutation score")).items()}
        drawn = table(benchmark("Random mutants"))
        bugs = bugs_by_origin()
        differences = {
            kind: len(re.findall(r"^### R\d+", text, re.MULTILINE))
            for kind, _, text in (part.partition("\n") for part in (
                ROOT / "docs/etcd-differences.md").read_text().split("\n## "))}
        known = figures(
            drawn["All"][0], drawn["All"][2], "95% interval", drawn["raft/core"][2].split()[0],
            written["Detected within 60 s"], "60 s", written["Scored"],
            written["Scored mutants that are run with special options"],
            written["Not scored: out of the simulator's reach"], *bugs.values(),
            bugs.total(), reported_bugs(),
            sum(differences.values()), differences["Safety"], differences["Liveness"],
            table(benchmark("Library"))["A committed entry, one at a time"][0], "3 nodes",
            *((name, row[1]) for name, row
              in table(benchmark("Beside other libraries")).items()
              if name.startswith("etcd/raft")),
            re.search(r"[\d.]+ million", benchmark("Simulator"))[0])
        self.assertEqual(figures(section("README.md", "Results")), known)

    def test_the_time_of_the_first_build_is_in_the_manual(self):
        elapsed = table(benchmark("Build time"))[
            "The build of the first `ci/campaign"][1]
        self.assertIn(elapsed, flat(section("README.md", "Quick start")))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])

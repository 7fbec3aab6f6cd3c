"""The report as SARIF 2.1.0, which code hosts show beside the code: a rule per
invariant or target, a result per fall that is not mended."""

import json
import re
import urllib.parse

from harness.campaign import falls, records, wording
from harness.campaign.report.scope import replay_of
from harness.support.installation import HAS_CHECKOUT
from harness.support.paths import ROOT

SCHEMA = "https://json.schemastore.org/sarif-2.1.0.json"
LEVELS = {"flaky": "warning"}  # Of those that are not red; the others: note.
STATES = {"returned": "updated"}  # Of those that are; the others: new.
PLACE = re.compile(r"((?:raft|harness|invariants)/[\w/.-]+\.(?:cc|h)):(\d+)")
FRAME = re.compile(r" \(([^\s():]+\.\w+):(\d+)\)")
TABLES = "all.cc", "*_invariants.cc"  # In invariants/.
TEXT_MAX = 1024  # GitHub's limit for a description.
# Invariants whose files have another name.
FILES = {"linearizability": "linearizable"}
HELP = "Download the campaign's report, and run the command of the alert in its folder. It replays the failure."


def places_of(row):
    """Where it fell, if the evidence names a place in our code. Most invariants
    are a file of their name. GitHub refuses all results if one has no place."""
    found = PLACE.search(row["evidence"])
    uri, line = found.groups() if found else (source_of(rule_of(row)), 1)
    # An installed copy has the invariants, but no other C++ sources.
    if not (ROOT / uri).is_file() and (HAS_CHECKOUT or not found):
        uri, line = "ci/campaign", 1
    return [{"physicalLocation": {
        "artifactLocation": {"uri": uri, "uriBaseId": "%SRCROOT%"},
        "region": region_of(ROOT / uri, max(int(line), 1))}}]


def places_in_user_code(row):
    """The innermost frame of a crash, if it has a line, or else the trace."""
    found = FRAME.search(row["evidence"])
    uri, line = found.groups() if found else (row["file"] or row["exhibit"] or row["name"], 1)
    return [{"physicalLocation": {
        "artifactLocation": {"uri": urllib.parse.quote(uri.removeprefix("/proc/self/cwd/")),
                             "uriBaseId": "%SRCROOT%"},
        "region": {"startLine": max(int(line), 1), "startColumn": 1,
                   "endLine": max(int(line), 1), "endColumn": 2}}}]


def source_of(rule):
    """The file of an invariant, or a path that does not exist."""
    name = f"{FILES.get(rule, rule)}.cc"
    return next((str(path.relative_to(ROOT))
                 for path in sorted(ROOT.glob("invariants/*/*.cc"))
                 if path.name == name and path.parent.name != "linearizability"),
                f"invariants/{name}")


def region_of(path, line):
    """The whole line. The file may have become shorter since the failure."""
    lines = path.read_text().splitlines() if path.is_file() else []
    text = "".join(lines[line - 1:line])
    return {"startLine": line, "startColumn": 1, "endLine": line,
            "endColumn": len(text) + 1}


def claim_of(rule):
    """The claim in the table of invariants; empty if `rule` is not there."""
    table = "".join(path.read_text(encoding="utf-8") for pattern in TABLES
                    for path in (ROOT / "invariants").glob(pattern))
    row = re.search(rf'{{"{re.escape(rule)}",((?:\s*"[^"]*")+)', table)
    return "".join(re.findall(r'"([^"]*)"', row[1])) if row else ""


def descriptions_of(rule):
    """The short and the full description."""
    if claim := claim_of(rule):
        short = f"The invariant {rule} is violated."
        return short, f"{short} It requires: {claim}"
    if "_fuzz" in rule:
        short = f"The fuzz target {rule} failed."
        return short, (f"{short} An input caused a crash, a sanitizer error, a "
                       "timeout or a failed check.")
    if rule == "died":
        short = "The simulator crashed or hung."
        return short, f"{short} Its process ended without a report."
    short = f"The check {rule} failed."
    return short, f"{short} A campaign found a run that violates it."


def descriptor_of(rule):
    short, full = descriptions_of(rule)
    return {"id": rule, "shortDescription": {"text": short[:TEXT_MAX]},
            "fullDescription": {"text": full[:TEXT_MAX]},
            "help": {"text": HELP}, "defaultConfiguration": {"level": "error"}}


def rule_of(row):
    return row["signature"].split(":")[0]


def message_of(row):
    repeats = row["evidence"].strip() in row["title"]
    text = "\n".join(filter(None, (
        row["title"], not repeats and row["evidence"],
        not row["inside_atlas"] and wording.OUTSIDE_EXPLAINED,
        " ".join(replay_of(row)))))
    return without_links(text)


def without_links(text):
    return text.replace("](", "\\](")  # A subject's text must not form a link.


def result_of(row, of_user_code=False):
    level, state = (("error", STATES.get(row["state"], "new")) if row["red"]
                    else (LEVELS.get(row["state"], "note"), "unchanged"))
    # A migrated violation keeps its fingerprints, so its alert stays open.
    signature = min(row["former_signatures"], default=row["signature"])
    return {"ruleId": rule_of(row), "level": level, "baselineState": state,
            "message": {"text": message_of(row)},
            "partialFingerprints": {
                "signature/v1": falls.name_of(signature),
                # GitHub reads only this one. Its default, a hash of the source
                # line, would merge all violations of an invariant.
                "primaryLocationLineHash":
                    f"{records.digest(signature)}:1"},
            "locations": places_in_user_code(row) if of_user_code else places_of(row)}


def sarif(view):
    rows = [row for row in view["falls"] if row["state"] != falls.FIXED]
    rules = sorted({rule_of(row) for row in rows})
    return json.dumps({
        "$schema": SCHEMA, "version": "2.1.0", "runs": [{
            "tool": {"driver": {"name": "raftproof",
                                "rules": list(map(descriptor_of, rules))}},
            "invocations": [{
                "executionSuccessful": not view["doubts"],
                "toolExecutionNotifications": [
                    {"level": "error", "message": {"text": without_links(doubt)}}
                    for doubt in view["doubts"]]}],
            "results": [result_of(row, view["user_code"]) for row in rows]}]}, indent=1) + "\n"

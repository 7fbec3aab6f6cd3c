"""The report as SARIF 2.1.0, which code hosts show beside the code: a rule per
invariant or target, a result per fall that is not mended."""

import json
import re

from campaigns import falls
from campaigns.program import ROOT

SCHEMA = "https://json.schemastore.org/sarif-2.1.0.json"
LEVELS = {"flaky": "warning"}  # Of those that are not red; the others: note.
STATES = {"returned": "updated"}  # Of those that are; the others: new.
PLACE = re.compile(r"((?:raft|harness|invariants)/[\w/.-]+\.(?:cc|h)):(\d+)")


def places_of(row):
    """Where it fell, if the evidence names a place in our code. Most invariants
    are a file of their name. GitHub refuses all results if one has no place."""
    found = PLACE.search(row["evidence"])
    uri, line = found.groups() if found else (
        f"invariants/{rule_of(row)}.cc", 1)
    if not (ROOT / uri).is_file():
        uri, line = "ci/campaign", 1
    return [{"physicalLocation": {
        "artifactLocation": {"uri": uri, "uriBaseId": "%SRCROOT%"},
        "region": {"startLine": int(line)}}}]


def rule_of(row):
    return row["signature"].split(":")[0]


def result_of(row):
    level, state = (("error", STATES.get(row["state"], "new")) if row["red"]
                    else (LEVELS.get(row["state"], "note"), "unchanged"))
    return {"ruleId": rule_of(row), "level": level, "baselineState": state,
            "message": {"text": f"{row['title']}\n{row['evidence']}\n"
                                f"{row['see']}"},
            "partialFingerprints": {"signature/v1": row["name"]},
            "locations": places_of(row)}


def sarif(view):
    rows = [row for row in view["falls"] if row["state"] != falls.FIXED]
    rules = sorted({rule_of(row) for row in rows})
    return json.dumps({
        "$schema": SCHEMA, "version": "2.1.0", "runs": [{
            "tool": {"driver": {"name": "raftproof",
                                "rules": [{"id": rule} for rule in rules]}},
            "results": [result_of(row) for row in rows]}]}, indent=1) + "\n"

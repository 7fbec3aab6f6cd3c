"""Rejects nonstandard terms. Identifiers that contain one go in code font."""

import re
from collections.abc import Iterator

from ci.checks.manual.pages import Page

# A regular expression, and the words to use instead.
REPLACEMENTS = {
    "falls?(?! back| behind)|fell|fallen": "violation, failure",
    "atlas": "fault model",
    "plant(?:s|ed)?": "mutant, injected bug",
    "hunt(?:s|ed|ing)?": "mutation testing, search",
    "mend(?:s|ed)?|came back": "fixed, healed, regression",
    "the reference|the field's": "etcd/raft, etcd's",
    "settle[sd]?": "liveness phase",
    "drives?": "I/O mode",
    "setups?": "cluster configuration",
    "milestones?": "coverage goal",
    "shapes?|sights?|meetings?": "abstract state",
    "story|stories": "explanation",
    "rooms?(?! for)|floors?|houses?": "module, layer",
    "pictures?|glances?": "snapshot, status",
    "founders?": "initial member",
    "ask(?:s|ed)?|answer(?:s|ed)?|questions?": "request, response, query",
    "complaints?": "error",
    "handovers?|wish(?:es)?": "leadership transfer",
    "retreats?": "monotonic",
    "beginning": "prefix, start",
    "packed": "gzip-compressed",
    "says|tells|hears": "reports, prints, returns, specifies",
    "now|no longer": "a description of the present behaviour",
}
NOT_PROSE = re.compile(r"`[^`]+`|\]\([^)]*\)|<[^>]*>")


def errors(page: Page) -> Iterator[str]:
    # The filler keeps the offsets.
    text = NOT_PROSE.sub(lambda match: "." * len(match[0]), page.prose)
    for words, replacement in REPLACEMENTS.items():
        pattern = rf"\b(?:{words})\b".replace(" ", r"\s")
        for match in re.finditer(pattern, text, re.IGNORECASE):
            yield (f"{page.place(match.start())}: instead of '{match[0]}', "
                   f"use: {replacement}")

"""Checks relative links and their anchors."""

import pathlib
import re
from collections.abc import Iterator

from ci.checks.manual.pages import Page, parse

LINK = re.compile(r"\]\((?![a-z]+:)([^)#\s]*)(?:#([^)\s]*))?\)")
HEADING = re.compile(r"^#+ (.*)$", re.MULTILINE)


def anchors(page: Page) -> set[str]:
    """Returns the anchors that GitHub gives the headings."""
    return {re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-")
            for title in HEADING.findall(page.prose)}


def errors(root: pathlib.Path, page: Page) -> Iterator[str]:
    own = root / page.path
    for match in LINK.finditer(page.prose):
        name, anchor = match.groups()
        target = own.parent / name if name else own
        place = page.place(match.start())
        if not target.exists():
            yield f"{place}: {name} does not exist"
        elif anchor and anchor not in anchors(parse(name, target.read_text())):
            yield f"{place}: {target.name} has no heading #{anchor}"

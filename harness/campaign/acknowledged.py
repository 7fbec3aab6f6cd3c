"""The file of --acknowledged: violations that may occur without failing a campaign."""

import argparse
import pathlib
import re
from collections.abc import Collection
from typing import Any

from harness.campaign import falls
from harness.campaign.fixes import Status

Records = dict[str, dict[str, Any]]
# Longer signatures may contain #, so they cannot have a comment on their line.
COMMENTED = re.compile(r"\s*([\w-]+(?:: \w+)?)\s+#")


class Acknowledged:
    """A type for argparse. Each line is a name, a signature or a # comment."""

    def __init__(self, path: str) -> None:
        self.path = pathlib.Path(path).resolve()
        try:
            lines = self.path.read_text(encoding="utf-8-sig").splitlines()
        except (OSError, UnicodeDecodeError) as error:
            raise argparse.ArgumentTypeError(f"cannot read {path}: {error}") from None
        self.lines = {line.strip() for line in lines}
        self.lines |= {found[1] for found in map(COMMENTED.match, lines) if found}

    def failing(self, stored: Records, red: Records, seen: Collection[str],
                statuses: dict[str, Status]) -> Records:
        """The violations that still occur and are not listed. One without a
        confirmed fix counts, unless this campaign has no way to replay it."""
        remaining = {name: record for name, record in stored.items() if name in seen or (
            statuses.get(name) not in (None, Status.PASSES, Status.UNAVAILABLE)
            and falls.state(record) != falls.FIXED)}
        return {name: record for name, record in (red | remaining).items()
                if not self.lines & set(aliases(record))}


def aliases(record: dict[str, Any]) -> list[str]:
    """The lines that acknowledge a violation."""
    signatures = [record["signature"], *record.get("former", ())]
    return [*map(str.strip, signatures), *map(falls.name_of, signatures)]

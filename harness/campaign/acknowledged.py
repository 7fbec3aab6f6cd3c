"""The file of --acknowledged: violations that may occur without failing a campaign."""

import argparse
import pathlib
import re
from collections.abc import Collection, Mapping
from typing import Any

from harness.campaign import falls

# Longer signatures may contain #, so they cannot have a comment on their line.
COMMENTED = re.compile(r"\s*([\w-]+(?:: \w+)?)\s+#")
NAME = re.compile(r"[\w-]+-[0-9a-f]{8}")


class Acknowledged:
    """A type for argparse. Each line is a name, a signature or a # comment."""

    def __init__(self, path: str) -> None:
        self.path = pathlib.Path(path).resolve()
        try:
            lines = self.path.read_text(encoding="utf-8-sig").splitlines()
        except (OSError, UnicodeDecodeError) as error:
            raise argparse.ArgumentTypeError(f"cannot read {path}: {error}") from None
        entries = {line.strip() for line in lines}
        entries |= {found[1] for found in map(COMMENTED.match, lines) if found}
        self.names = sorted({entry if NAME.fullmatch(entry) else falls.name_of(entry)
                             for entry in entries if entry and not entry.startswith("#")})


def is_listed(record: Mapping[str, Any], names: Collection[str]) -> bool:
    """Whether `Acknowledged.names` has the violation, perhaps under a former name."""
    return any(falls.name_of(form) in names
               for signature in (record["signature"], *record.get("former", ()))
               for form in (signature, signature.strip()))


def advice(file: Acknowledged | None) -> str:
    """Introduces the line that would acknowledge a violation."""
    where = file.path if file else "a file, and pass that as --acknowledged"
    return f"It is not acknowledged. To postpone its fix, add this line to {where}:"

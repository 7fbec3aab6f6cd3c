"""The release that a checkout builds."""

import pathlib
import re


def version_of(root: pathlib.Path) -> str:
    return re.findall(r'kVersion = "([0-9.]+)"', (root / "raft/base/version.h").read_text())[0]

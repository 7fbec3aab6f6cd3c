"""The folder that holds the `harness` package, and the user's build cache."""

import os
import pathlib

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
CACHE = pathlib.Path(
    os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache"
) / "raftproof"

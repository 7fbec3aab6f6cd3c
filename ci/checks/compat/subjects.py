"""Subjects that are made of the frozen tinyraft and a checkout's Python kit."""

import pathlib
import shutil

KITS = "harness/subject/kits"
# Changes of the frozen sources. Stored traces depend on them.
VARIANTS: dict[str, dict[str, str]] = {
    "tinyraft": {},
    # A leader never goes back for a follower that lags, which violates
    # liveness. Release 0.4.0 takes the version for a part of the name.
    "stalling": {'elif message["index"] + 1 < self.next[sender]:': "elif False:",
                 "tinyraft 1.0": "tinyraft e5c1a9d"},
}


def command(variant: str) -> str:
    """Starts the variant in the folder that was given to install()."""
    return f"python3 {variant}/tinyraft_adapter.py"


def install(checkout: pathlib.Path, fixtures: pathlib.Path,
            folder: pathlib.Path) -> None:
    """Writes each variant into a subfolder of `folder`."""
    for variant, changes in VARIANTS.items():
        (folder / variant).mkdir()
        shutil.copy(checkout / KITS / "python/raftproof_kit.py", folder / variant)
        for source in (fixtures / "examples" / KITS).glob("python/*.py"):
            text = source.read_text()
            for old, new in changes.items():
                text = text.replace(old, new)
            (folder / variant / source.name).write_text(text)

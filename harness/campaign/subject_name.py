"""Which implementation a store belongs to, whatever its version."""

import pathlib
import re

SUBJECT = "subject"  # The file with the implementation's name.
# This empty file exists if the adapter gave its version separately. No part of
# the name is then taken for a version.
EXACT = "subject.exact"
NUMBER = re.compile(r"[ /@]v?\d.*")
# A commit hash. Without a digit, a short one cannot be told from a word.
HASH = re.compile(
    r"[ /@]g?(?!ed25519\b)((?=[a-f]*\d)[0-9a-f]{7,64}|[a-f]{40})(?![^\W_]).*"
)


def without_version(name: str) -> str:
    """Guesses the implementation from a name that may end with a version."""
    return HASH.sub("", NUMBER.sub("", name))


def is_exact(store: pathlib.Path) -> bool:
    return (store / EXACT).exists()


def stored_name(store: pathlib.Path, file: str = SUBJECT) -> str | None:
    try:
        text = (store / file).read_text(errors="replace").strip()
    except FileNotFoundError:
        return None
    return "".join(filter(str.isprintable, text)) or "unnamed"


def subject_of(store: pathlib.Path) -> str | None:
    """The implementation that the store tests; None for our library."""
    name = stored_name(store)
    # Release 0.4.0 stored a hash that starts with a letter as part of the name.
    return name if name is None or is_exact(store) else without_version(name)


def default_store(usual: pathlib.Path, implementation: str) -> pathlib.Path:
    name = re.sub(r"[^a-z0-9]+", "-", implementation.lower())
    return usual.with_name(f"{usual.name}-{name.strip('-')[:60]}")


def stores_with_hashes(
    usual: pathlib.Path, implementation: str
) -> list[pathlib.Path]:
    """The default stores that release 0.4.0 made, one for each hash."""
    return [
        store
        for store in sorted(usual.parent.glob(f"{usual.name}-*"))
        if (store / "format").is_file()
        and (name := stored_name(store))
        and subject_of(store) == implementation != name
        and store == default_store(usual, name)
    ]

"""The options that decide what a search can find."""

from collections.abc import Iterable

# A store may come from elsewhere, so none of these runs a command or writes a file.
NAMES = frozenset(f"--{name}" for name in (
    "set", "nodes", "steps", "depth", "with", "without", "ignore", "level", "only", "from", "step",
    "vary", "no-node", "no-settle", "isolate", "watchdog", "allow-constant-results",
    "faults", "members", "clients", "trial", "pace"))


def options_in(words: Iterable[str]) -> list[tuple[str, ...]]:
    """Each option of a command line, with its values."""
    options: list[tuple[str, ...]] = []
    for word in words:
        if word.startswith("--") or not options:
            options.append(tuple(word.split("=", 1)))
        else:
            options[-1] += (word,)
    return options


def settings_in(words: Iterable[str]) -> list[str]:
    """Those options, each value in one word with its name. The engine `calls` adds its own."""
    return [word for name, *values in options_in(words) if name in NAMES and (name, *values) != ("--only", "calls")
            for word in [f"{name}={value}" for value in values] or [name]]


def requested_in(words: Iterable[str]) -> list[str]:
    """Those that make a search inconclusive if they cannot take effect, as it names them."""
    forms = {"--set": "", "--nodes": "nodes=", "--with": "--with ", "--from": "--from "}
    return [forms[name] + value for name, *values in options_in(words) if name in forms for value in values]

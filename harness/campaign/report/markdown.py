"""The report as Markdown, for the summary of a CI's job."""

import re

from harness.campaign import wording, work
from harness.campaign.report import estimate
from harness.campaign.report.scope import omissions, replay_of, scope
from harness.campaign.subject import printable

# An underscore inside a word and a bracket that starts no link are plain text.
MARKUP = re.compile(r"[\\|`*~$&]|(?<![^\W_])_|_(?![^\W_])|(?<=\])[(:\[]")
EXPLANATION_MAX = 20_000  # Characters.


class Markup(str):
    """Markdown that `cell` leaves as it is."""


def cell(text):
    """Text that stays text, in its cell."""
    if isinstance(text, Markup):
        return text
    return (MARKUP.sub(r"\\\g<0>", str(text)).replace("<", "&lt;")
            .replace("\n", " ").replace("\r", " "))


def code(text):
    text = re.sub(r"[\r\n]", " ", text).replace("|", "\\|")
    longest = max(map(len, re.findall("`+", text)), default=0)
    fence, space = "`" * (longest + 1), " " * bool(longest)
    return f"{fence}{space}{text}{space}{fence}"


def table(head, rows):
    yield "| " + " | ".join(head) + " |"
    yield "|" + " --- |" * len(head)
    for row in rows:
        yield "| " + " | ".join(map(cell, row)) + " |"


def violations(rows):
    yield from table(
        ("State", "Violation", "Times", "Replay, in the folder of this report"),
        ((wording.STATES[row["state"]], row["title"], row["times"], Markup(row["replay"] and code(row["replay"])))
         for row in rows))
    if not all(row["inside_atlas"] for row in rows):
        yield f"\n{wording.OUTSIDE_EXPLAINED}"


def block(text):
    escaped = re.sub(r"[&<`|]|(?<=\])\(", lambda found: f"&#{ord(found[0])};",
                     printable(text.rstrip()))
    return f"<pre>\n{escaped}\n</pre>\n"


def failures(view):
    rows = [row for row in view["falls"] if row["red"]]
    for row in rows:
        text = row["account"]
        # GitHub drops a summary above 1 MiB. The end has the violation.
        most = min(EXPLANATION_MAX, 10 * EXPLANATION_MAX // len(rows))
        where, command = replay_of(row)
        yield f"### {cell(row['heading'])}\n"
        yield block(text if len(text) <= most else "…" + text[-most:])
        yield f"{cell(where)}\n"
        yield block(command)


def facts(rows):
    yield from (f"- **{label}:** {cell(value)}" for label, value in rows)
    yield ""


def engines(view):
    yield from table(
        ("Engine", "Seconds", "Runs", "Actions", "New coverage features",
         "Corpus replays", "Edges"),
        ((name, work.seconds_text(row["seconds"]), f"{row['runs']:,}",
          f"{row['actions']:,}", f"{row['new']:,}",
          *(f"{row[key]:,}" if row[key] else "" for key in ("replays", "edges")))
         for name, row in view["engines"].items()))


def folded(title, parts):
    yield from (f"\n<details><summary>{title}</summary>\n", *parts, "\n</details>")


def lines(view):
    yield f"## {cell(wording.result(view))}"
    yield ""
    yield from failures(view)
    if view["user_code"]:
        yield from table((wording.OWN_COUNTS, "Count"),
                         ((label, f"{times:,}") for label, times in view["own_counts"].items()))
        yield ""
    yield from facts(scope(view))
    if others := [row for row in view["falls"] if not row["red"]]:
        yield from violations(others)
        yield ""
    if view["server"]:
        return
    if view["user_code"]:
        yield from folded(wording.SIMULATOR_DETAILS,
                          (*facts(omissions(view, of_library=True)), *engines(view)))
    else:
        yield from engines(view)
    for line in view["same_seeds"]:
        yield f"\nWarning: {cell(line)}"
    yield from folded("Statistical estimates", (
        estimate.residual_in_words(view["residual"]["runs"]),
        estimate.saturation_in_words(view["discovery"]["shapes"])))


def markdown(view):
    return "\n".join(lines(view)) + "\n"

"""The report as Markdown, for the summary of a CI's job."""

from harness.campaign.report import estimate
from harness.campaign.sightings import KINDS


def cell(text):
    """Text that stays in its cell."""
    return (str(text).replace("\\", "\\\\").replace("|", "\\|")
            .replace("<", "&lt;").replace("\n", " "))


def table(head, rows):
    yield "| " + " | ".join(head) + " |"
    yield "|" + " --- |" * len(head)
    for row in rows:
        yield "| " + " | ".join(map(cell, row)) + " |"


def lines(view):
    yield f"## {view['verdict'].capitalize()}: {cell(view['sentence'])}"
    yield ""
    if view["falls"]:
        yield from table(
            ("state", "what fell", "times", "see it"),
            ((row["state"], row["title"], row["times"],
              " or ".join(filter(None, (row["page"] or row["file"],
                                        f"`{row['see']}`"))))
             for row in view["falls"]))
        yield ""
    found, left = view["discovery"][KINDS[0]], view["residual"]
    yield (f"{left['runs']} runs without a fall; the next one sees a new shape "
           f"with a chance of {estimate.discovery_in_words(found)}. "
           f"{estimate.residual_in_words(left['runs'])}")
    yield ""
    yield from table(
        ("engine", "seconds", "runs", "actions", "new features"),
        ((name, round(row["seconds"]), row["runs"], row["actions"],
          row["new"]) for name, row in view["engines"].items()))
    for line in view["same_seeds"]:
        yield f"\n{cell(line)}"


def markdown(view):
    return "\n".join(lines(view)) + "\n"

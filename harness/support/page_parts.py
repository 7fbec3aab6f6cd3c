"""What the report's page is made of."""

import html
import pathlib

CSS = pathlib.Path(__file__).with_name("page.css")


def text(value):
    return html.escape(str(value))


def badge(state, label=None):
    return f'<span class="badge {text(state)}">{text(label or state)}</span>'


def table(label, head, rows):
    """Columns whose name ends in # hold numbers."""
    numbers = [name.endswith("#") for name in head]

    def cells(tag, values):
        values = [f"{value:,}" if isinstance(value, int) else value
                  for value in values]
        # A narrow screen shows each cell with its `data-label`.
        return "".join(
            f'<{tag}{" class=number" if number else ""} '
            f'data-label="{text(name.rstrip("#"))}">{text(value)}</{tag}>'
            for name, number, value in zip(head, numbers, values))

    yield (f'<div class="wide" tabindex="0" role="region" '
           f'aria-label="{text(label)}"><table><thead><tr>')
    yield cells("th", [name.rstrip("#") for name in head])
    yield "</tr></thead><tbody>"
    for row in rows:
        yield f"<tr>{cells('td', row)}</tr>"
    yield "</tbody></table></div>"


def folded(title, parts, is_open=False):
    yield f"<details{' open' * is_open}><summary>{text(title)}</summary><div>"
    yield from parts
    yield "</div></details>"

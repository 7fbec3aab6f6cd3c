"""What the report's page is made of."""

import html
import pathlib

CSS = pathlib.Path(__file__).with_name("page.css")


def text(value):
    return html.escape(str(value))


def badge(state):
    return f'<span class="badge {text(state)}">{text(state)}</span>'


def table(label, head, rows):
    """Columns whose name ends in # hold numbers."""
    numbers = [name.endswith("#") for name in head]

    def cells(tag, values):
        return "".join(
            f'<{tag}{" class=number" if number else ""}>{text(value)}</{tag}>'
            for number, value in zip(numbers, values))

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


def chart(title, points, end):
    """A line through `points`, of which x and y begin at 0. `end` says what the
    last x is."""
    width = max(points[-1][0], 1e-9)
    height = max(max(y for _, y in points), 1)
    path = " ".join(f"{x / width * 1000:.1f},{200 - y / height * 196:.1f}"
                    for x, y in points)
    yield ('<figure><svg viewBox="0 0 1000 200" preserveAspectRatio="none" '
           f'role="img" aria-label="{text(title)}: {height} after {text(end)}">'
           f'<path d="M{path}"/></svg><figcaption><span>{text(title)}, up to '
           f"{height}</span><span>{text(end)}</span></figcaption></figure>")

"""Good news in green and bad news in red, on terminals that want colours."""

import os
import sys


def wanted(out):
    """NO_COLOR, unless it is empty, asks for none (no-color.org). Without any
    output `out` is None, as sys.stdout is then."""
    return (out is not None and out.isatty() and not os.environ.get("NO_COLOR")
            and os.environ.get("TERM") != "dumb")


def good(text, out=None):
    return coloured(text, 32, out or sys.stdout)


def bad(text, out=None):
    return coloured(text, 31, out or sys.stdout)


def coloured(text, code, out):
    return f"\033[{code}m{text}\033[0m" if wanted(out) else text

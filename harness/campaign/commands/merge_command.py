"""The mode `merge`: adds what other stores know."""

import pathlib
import sys

from harness.campaign import called, trace_set
from harness.campaign.commands.options import add_store
from harness.campaign.merge import doubled, merge
from harness.campaign.store import Refused, Store
from harness.campaign.wording import count
from harness.support.command_line import Parser

DESCRIPTION = f"""Adds the violations, campaign records, coverage and fuzz inputs
of other stores to this one.

    {called.CAMPAIGN} merge shard1 shard2 --store all

Merging is idempotent, and the order does not matter. It reports campaigns that
ran the same seeds."""
EXIT_CODES = "Exit codes: 0 success, 2 bad usage or input."


def main(words, _):
    parser = Parser(f"{called.CAMPAIGN} merge", DESCRIPTION, epilog=EXIT_CODES)
    parser.add_argument("other", nargs="+", type=pathlib.Path,
                        help="a store to merge from")
    add_store(parser)
    options = parser.parse_args(words)
    try:
        store = Store(options.store)
        for other in options.other:
            merge(store, other)
    except (Refused, OSError) as refused:
        print(f"{called.CAMPAIGN} merge: {refused}", file=sys.stderr)
        return 2
    for line in doubled(store):
        print(line)
    print(f"{options.store}: {count(len(trace_set.violations(store)), 'violation')}, "
          f"{count(len(store.runs()), 'campaign')}, "
          f"{count(len(store.seen()), 'abstract state')}")
    return 0

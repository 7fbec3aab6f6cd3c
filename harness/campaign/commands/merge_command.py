"""The mode `merge`: adds what other stores know."""

import argparse
import pathlib
import sys

from harness.campaign import called
from harness.campaign.commands.options import add_store
from harness.campaign.merge import doubled, merge
from harness.campaign.store import Refused, Store

DESCRIPTION = """Adds what other stores know to this one: falls, runs, what runs
have seen, and inputs of fuzz targets. In any order, and again if need be: each
thing is there once. Says so if two campaigns ran the same seeds."""


def main(words, _):
    parser = argparse.ArgumentParser(
        prog=f"{called.CAMPAIGN} merge", description=DESCRIPTION)
    parser.add_argument("other", nargs="+", type=pathlib.Path,
                        help="the folder of a store")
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
    print(f"{options.store}: {len(store.falls())} falls, "
          f"{len(store.runs())} campaigns, {len(store.seen())} features")
    return 0

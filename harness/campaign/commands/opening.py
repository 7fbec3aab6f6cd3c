"""Opens the store and the subject that a command line names."""

import argparse
import os
from collections.abc import Callable

from harness.campaign import attempts, subject_name
from harness.campaign.build import built_program
from harness.campaign.merge import merge
from harness.campaign.store import USUAL, Refused, Store
from harness.campaign.subject import SubjectProgram, claim


def open_default_store(program: SubjectProgram, say: Callable[[str], None],
                       read: bool) -> Store:
    """Adds the results that release 0.4.0 kept in a store for each hash."""
    earlier = subject_name.stores_with_hashes(USUAL, program.implementation)
    store = Store(subject_name.default_store(USUAL, program.implementation),
                  say, read and not earlier)
    for other in earlier:
        if any(not (store.path / "runs" / run.name).exists()
               for run in other.glob("runs/*.json")):
            merge(store, other)
            say(f"merged {other} into {store.path}")
    return store


def recorded_program(store: Store) -> str | None:
    """The --program of the last campaign, if that tested a state machine. It is only
    printed, because a store may come from elsewhere."""
    runs = attempts.of_latest_campaign(store.runs().values())
    if not runs or not runs[-1]["build"].get("state_machine"):
        return None
    parser = argparse.ArgumentParser(add_help=False, allow_abbrev=False)
    parser.add_argument("--program", action="append", default=[])
    named = parser.parse_known_args(runs[-1]["options"])[0].program
    return next((os.path.join(".", path) for path in named if os.path.isfile(path)), "PROGRAM")


def open_store(options: argparse.Namespace, say: Callable[[str], None],
               read: bool = False) -> tuple[Store, SubjectProgram | None]:
    """Starts the subject of the command line, if any, and opens the store.
    Raises Refused or OSError."""
    path = options.program and os.path.join(".", options.program)
    if options.subject is None:
        for name in "reply_timeout", "minimize_for":
            if getattr(options, name, None):
                raise Refused(f"--{name.replace('_', '-')} needs --subject")
        store = Store(options.store, say, read)
        store.program = path or (recorded_program(store) if read else None)
        return store, None
    program = SubjectProgram(options.program or built_program(), options)
    store = (open_default_store(program, say, read) if options.store is USUAL
             else Store(options.store, say, read))
    claim(store, program.implementation, program.is_exact, program.guessed)
    store.subject_command, store.reply_timeout = program.command, options.reply_timeout
    store.program = path
    return store, program

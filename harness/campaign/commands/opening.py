"""Opens the store and the program that a command line names."""

import argparse
import contextlib
import os
import pathlib
from collections.abc import Callable

from harness.campaign import attempts, mixed_store, owner, runs, subject_name
from harness.campaign.build import built_program
from harness.campaign.merge import merge
from harness.campaign.program import Program
from harness.campaign.server import ServerProgram
from harness.campaign.settings import options_in
from harness.campaign.store import USUAL, Refused, Store, usable_folder
from harness.campaign.subject import SubjectProgram

Say = Callable[[str], None]


def open_default_store(program: SubjectProgram, say: Say, read: bool) -> Store:
    """Adds the results that release 0.4.0 kept in a store for each hash."""
    store = Store(subject_name.default_store(USUAL, program.implementation), say, read)
    for other in () if read else subject_name.stores_with_hashes(USUAL, program.implementation):
        if any(not (store.path / "runs" / run.name).exists()
               for run in other.glob("runs/*.json")):
            merge(store, other)
            say(f"merged {other} into {store.path}")
    return store


def recorded_program(store: Store) -> str | None:
    """The --program of the last campaign, if that tested a state machine. It is only
    printed, because a store may come from elsewhere."""
    last = attempts.to_report(store.runs().values())[-1:]
    if not last or not last[0]["build"].get("state_machine"):
        return None
    named = (one[-1] for one in options_in(last[0]["options"]) if one[0] == "--program")
    return next((os.path.join(".", path) for path in named if os.path.isfile(path)), "PROGRAM")


def open_for_subject(options: argparse.Namespace, say: Say, read: bool) -> tuple[Store, SubjectProgram]:
    program = SubjectProgram(options.program or built_program(), options)
    program.require_this_release()
    store = (open_default_store(program, say, read) if options.store is USUAL
             else Store(options.store, say, read))
    if store.is_writable:
        owner.claim(store, program.implementation, program.is_exact, program.guessed)
    else:
        owner.check(store, program.implementation, guessed=program.guessed)
    store.subject_command, store.reply_timeout = program.command, options.reply_timeout
    store.program = named_program(options)
    return store, program


def open_for_server(options: argparse.Namespace, say: Say, read: bool) -> tuple[Store, ServerProgram]:
    program = ServerProgram(options)
    default = subject_name.default_store(USUAL, program.implementation)
    store = Store(default if options.store is USUAL else options.store, say, read)
    if store.is_writable:
        owner.claim(store, program.implementation, is_exact=True)
    else:
        owner.check(store, program.implementation)
    store.subject_command, store.default = program.description, default
    return store, program


def named_program(options: argparse.Namespace) -> str | None:
    return str(os.path.join(".", options.program)) if options.program else None


def refuse_options_of_subjects(options: argparse.Namespace) -> None:
    for name in "reply_timeout", "minimize_for":
        if getattr(options, name, None):
            raise Refused(f"--{name.replace('_', '-')} needs --subject" + " or --server" * (name == "minimize_for"))


def separate_machines(path: pathlib.Path, program: Program, say: Say) -> None:
    """Divides a store that several programs have shared. The default one keeps only
    the library's results, and another one those of `program`."""
    def place(machine: str) -> pathlib.Path:
        if machine == runs.UNNAMED and program.machine:
            machine = program.machine
        return subject_name.default_store(USUAL if path is USUAL else path / "campaign", machine)

    if not (path / "format").exists() or owner.is_claimed(path):
        return
    programs = mixed_store.programs_in(store := Store(path, say))
    if path is USUAL or (len(programs) > 1 and (program.machine or mixed_store.LIBRARY) in programs):
        keeps = None if path is USUAL or mixed_store.LIBRARY in programs else program.machine
        mixed_store.separate(store, keeps, place)


def open_for_campaign(options: argparse.Namespace, say: Say) -> tuple[Store, Program]:
    """Starts the program, and claims its store. Raises Refused or OSError."""
    if getattr(options, "server", None) is not None:
        return open_for_server(options, say, read=False)
    if options.subject is not None:
        return open_for_subject(options, say, read=False)
    refuse_options_of_subjects(options)
    if options.store is not USUAL:
        usable_folder(options.store)  # Before a long build.
    program = Program(options.program or built_program())
    program.require_this_release()
    separate_machines(options.store, program, say)
    default = subject_name.default_store(USUAL, program.machine) if program.machine else USUAL
    store = Store(default if options.store is USUAL else options.store, say)
    owner.claim(store, None, machine=program.machine)
    store.program, store.default = named_program(options), default
    return store, program


def default_store_of(program: pathlib.Path | None) -> pathlib.Path:
    """The results of a state machine move there in its first campaign."""
    # A fuzz target would take --version for a reason to fuzz.
    if program and "_fuzz" not in program.name:
        with contextlib.suppress(Refused, OSError):  # Reading a store needs no program.
            if machine := Program(program).machine:
                own = subject_name.default_store(USUAL, machine)
                return own if own.exists() or not USUAL.exists() else USUAL
    others = sorted(path.parent for path in USUAL.parent.glob(f"{USUAL.name}-*/format"))
    if others and not (USUAL / "format").exists():
        raise Refused(f"{USUAL}: not a campaign store; name the --program or the --subject, "
                      f"or pass one of these as --store: {', '.join(map(str, others))}")
    return USUAL


def open_existing(options: argparse.Namespace, say: Say, read: bool = True) -> tuple[Store, Program | None]:
    """Starts the subject of the command line, if any. Raises Refused or OSError."""
    if options.server is not None:
        return open_for_server(options, say, read)
    if options.subject is not None:
        return open_for_subject(options, say, read)
    refuse_options_of_subjects(options)
    path = default_store_of(options.program) if options.store is USUAL else options.store
    if not (path / "format").exists():
        raise Refused(f"{path}: not a campaign store")
    store = Store(path, say, read)
    store.program = named_program(options) or recorded_program(store)
    if options.store is USUAL:
        store.default = path
    return store, None

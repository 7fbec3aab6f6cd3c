"""What a campaign that was killed leaves: its journal, and files that its
engines had written. Nothing of that is lost."""

import fcntl
import re

from harness.campaign import migration, records, runs, trace_set

LEFT = [(re.compile(pattern), folder) for pattern, folder in (
    # Files in the folder of a slice, with their target, and the folder of those
    # that do not fail.
    (r"[^/]+\.textproto", None),
    (r"fell-(\w+)-[^/]+", None),
    (r"new-(\w+)/[^/]+", "incubating"),
    (r"afl-(\w+)/default/crashes/id[^/]+", None),
    (r"afl-(\w+)/default/queue/id(?!.*,orig:)[^/]+", "incubating"))]


def is_alive(work):
    """Whether the campaign that works in this folder still runs."""
    try:
        with open(work / "alive") as file:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    except OSError:
        pass
    return False


def keep_files(store, work):
    """Engines write what falls, and inputs, before they report them."""
    for slot in work.glob("slot-*"):
        for path in slot.rglob("*"):
            if not path.is_file() or not path.stat().st_size:
                continue
            for pattern, folder in LEFT:
                if found := pattern.fullmatch(str(path.relative_to(slot))):
                    target, = found.groups() or ("",)
                    if folder:
                        store.add_input(target, path.read_bytes(), folder)
                    else:
                        trace_set.add_unidentified(store, target, path.read_bytes())


def recover(store, other=None):
    """Makes records of what is left of killed campaigns. Those of another store
    may still run, and their journals stay. Returns the campaigns' names."""
    found = []
    for journal in sorted((other or store.path).glob("work/*/journal")):
        work = journal.parent
        if other is None and is_alive(work):
            continue
        try:
            lines, damaged = records.read_journal(journal)
        except FileNotFoundError:  # It has just ended in good order.
            continue
        if damaged:
            store.say(f"{journal}: skipped {damaged} of {damaged + len(lines)} "
                      "lines as truncated or corrupt")
        if lines and lines[0]["is"] == "begin":
            # An earlier release may have written the journal.
            run = migration.upgraded_run(runs.fold(lines))
            store.add_run(run)
            for line in lines:
                if line.get("seen"):
                    store.add_seen(line["seen"])
            found.append(run["campaign"])
        keep_files(store, work)
        if other is None:
            store.remove_work(work)
    return found

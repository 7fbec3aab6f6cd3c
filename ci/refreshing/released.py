"""The record of how the traces of earlier releases replay."""

import pathlib
import tempfile

from ci.checks.compat import replays
from ci.checks.compat.programs import Programs
from ci.refreshing.changes import Changes
from harness.campaign.build import SERVER_SIMULATION
from harness.mutation.mutant_programs import LABEL
from harness.support import building

LABELS = (LABEL, SERVER_SIMULATION, "//corpus/compat/0.4.0/examples:broken_bank",
          "//corpus/compat/0.6.0/examples:throwing_counter")


def replay_all(changes: Changes, *options: str) -> dict[str, replays.Replay]:
    with tempfile.TemporaryDirectory() as folder:
        for program in building.build(*LABELS):
            pathlib.Path(folder, program.name).symlink_to(program)
        try:
            return replays.replay_all(Programs(pathlib.Path(folder)), *options)
        except AssertionError as error:
            changes.failures.append(f"corpus/compat/{error}")
            return {}


def check(changes: Changes) -> set[str]:
    """Returns the backends on which a trace has other fingerprints."""
    found = replay_all(changes, "--ignore-fingerprints")
    for name, replay in found.items():
        if replay.is_bug:
            changes.failures.append(f"corpus/compat/{name}: the library violates {replay.verdict}")
        elif not replay.whole:
            changes.failures.append(f"corpus/compat/{name}: it is not replayed whole")
    if changes.failures:
        return set()
    return {replay.backend for replay in replay_all(changes).values() if not replay.whole}


def record(changes: Changes) -> None:
    """Comes after the versions, which determine what is compared."""
    old, new = replays.recorded(), replay_all(changes)
    changes.failures += [f"corpus/compat/{name}: it is not replayed whole"
                         for name, replay in new.items() if not replay.whole]
    changes.propose(replays.RECORD, replays.render(new), "\n".join([
        f"{sum(agreed for _, agreed in old.values()):,} -> "
        f"{sum(replay.agreed for replay in new.values()):,} fingerprints agree",
        *(f"{name}: {old[name][0]} -> {replay.verdict}" for name, replay in new.items()
          if name in old and old[name][0] != replay.verdict)]))

"""Replays the traces of all releases, also those in their campaign stores."""

import dataclasses
import json
import pathlib
import re
import shutil
import tempfile

from ci.checks.compat import campaign_store, subjects
from ci.checks.compat.programs import Programs
from ci.checks.compat.releases import FIXTURES
from harness.support.paths import ROOT
from harness.support.stored_traces import facts, is_of_servers, is_of_the_node

RECORD = ROOT / "corpus/compat/replays.txt"
HEAD = "# Written by ci/refresh: each released trace, its verdict, and how many fingerprints agree.\n"
PASSES = "passes"


@dataclasses.dataclass
class Replay:
    backend: str  # `core`, `node` or `subject`.
    verdict: str  # The violated invariant, or PASSES.
    agreed: int
    # Every action was read, and ran unless a violation came first. If fingerprints
    # are compared, nothing contradicts what the trace records.
    whole: bool
    is_bug: bool  # A violation by this library inside the fault model.


def replay(programs: Programs, folder: pathlib.Path, name: str, *options: str) -> Replay:
    """Raises Unreadable or AssertionError if the trace does not open."""
    recorded = facts(programs.path("raftproof"), folder / name)
    backend = ("node" if is_of_the_node(recorded) or is_of_servers(recorded) else
               "core" if recorded["subject"] is None else "subject")
    if backend == "subject":
        options += ("--subject", subjects.command("stalling" if "campaign" in name else "tinyraft"))
    program = ("broken_bank" if "/bank." in name else
               "throwing_counter" if "/counter" in name else "raftproof")
    done = programs.run(program, "replay", name, "--json", *options, cwd=folder)
    if done.returncode not in (0, 1, 3):
        raise AssertionError(f"{name}: exit code {done.returncode}: {done.stderr}")
    report = json.loads(done.stdout)
    # This count checks the program's parser, so it does not come from the program.
    actions = len(re.findall(r"(?m)^actions ", (folder / name).read_text()))
    violation = report["violation"]
    return Replay(
        backend, violation["invariant"] if violation else PASSES, report["fingerprints_agreed"],
        whole=report["actions_in_trace"] == actions and not report["differs_at"]
        and not (report["fingerprints_compared"] and report["contradictions"])
        and (bool(violation) or report["actions"] == actions),
        is_bug=bool(violation) and not report["outside_fault_model"]
        and program == "raftproof" and backend != "subject")


def replay_all(programs: Programs, *options: str) -> dict[str, Replay]:
    """By path below corpus/compat."""
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        subjects.install(ROOT, FIXTURES["0.4.0"], folder)
        for release, files in FIXTURES.items():
            shutil.copytree(files / "traces", folder / release / "traces")
            for store in files.glob("*campaign"):
                campaign_store.unpack(store, folder / release / store.name)
        names = sorted(str(trace.relative_to(folder)) for trace in folder.rglob("*.textproto"))
        return {name: replay(programs, folder, name, *options) for name in names}


def render(replays: dict[str, Replay]) -> str:
    return HEAD + "".join(f"{name} {one.verdict} {one.agreed}\n" for name, one in replays.items())


def recorded() -> dict[str, tuple[str, int]]:
    """The verdict and the agreeing fingerprints of each trace."""
    rows = map(str.split, RECORD.read_text().splitlines()[1:])
    return {name: (verdict, int(agreed)) for name, verdict, agreed in rows}

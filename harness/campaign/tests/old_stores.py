"""Writes stores as releases up to 0.9.0 did, for tests."""

import pathlib
import shutil
from typing import Any

from harness.campaign import falls, records


def record(signature: str, campaign: str = "night", time: float = 1, times: int = 1, kind: str = "schedule",
           engine: str = "swarm", command: str = "", version: str = "", passed_at: float = 0) -> dict[str, Any]:
    sample = [time, engine, "1", f"build{time}", "c", command, "evidence", version]
    return {"signature": signature, "kind": kind, "inside_atlas": True, "told": {campaign: time},
            "sightings": {campaign: {"first": time, "last": time, "times": times, "sample": sample}},
            "replays": {"fixed": {"commit": "c2", "fell": 0, "silent": passed_at}} if passed_at else {}}


def add(store: pathlib.Path, old: dict[str, Any], *traces: bytes, ending: str = ".textproto") -> None:
    name = falls.name_of(old["signature"])
    records.write(store / f"falls/{name}.json", old)
    for data in traces:
        records.write_whole(store / f"falls/{name}/00000001-{records.digest(data)}{ending}", data)
    (store / "format").write_text("raftproof-campaigns 2\n")


def downgrade(store: pathlib.Path) -> None:
    """Rewrites a store of one campaign as release 0.8.0 had it."""
    (run,) = map(records.read, store.glob("runs/*.json"))
    for one in map(records.read, store.glob("falls/*.json")):
        add(store, record(one["signature"], run["campaign"], version=one["first"]["version"]))
    for key in "states", "replayers", "times", "shown", "stale", "doubts", "void", "calls":
        del run[key]
    records.write(store / f"runs/{run['campaign']}.json", run)
    shutil.rmtree(store / "seeds")
    for file in "state_machine", "library":
        (store / file).unlink(missing_ok=True)

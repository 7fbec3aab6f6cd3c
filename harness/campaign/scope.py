"""Which stored traces a campaign answers for."""

from collections.abc import Collection, Mapping
from typing import Any

from harness.campaign.engines.strategies import SERVER
from harness.campaign.trace_set import Trace
from harness.campaign.work import PROPERTIES


def has_own_program(engine: str) -> bool:
    return "_fuzz" in engine or engine in (SERVER, *PROPERTIES)


def lacks(replayers: Collection[str], engine: str) -> bool:
    """`replayers` are the engines whose programs the campaign has."""
    return has_own_program(engine) and engine not in replayers


def why_left_out(trace: Trace, run: Mapping[str, Any]) -> str:
    """Empty if the trace is in the scope of this campaign."""
    if not (trace.origin["inside"] or run.get("outside")):
        return "outside the fault model"
    return f"no engine {trace.origin['engine']}" * lacks(run["replayers"], trace.origin["engine"])

"""Compares the cost of a put with that of another build of kv_server."""

import contextlib
import pathlib

from harness.interop import service_speed

CLIENTS = (1, 64)


def compare(server: pathlib.Path, baseline: pathlib.Path, client: pathlib.Path,
            folder: pathlib.Path, rounds: int, seconds: float) -> None:
    """Prints the medians of `rounds` runs, in which both builds take turns."""
    print(service_speed.ROW.format("", "kv_server", "baseline", "ratio",
                                   "CPU by thread"))
    with contextlib.ExitStack() as stack:
        sides = []
        for name, program in ("current", server), ("baseline", baseline):
            (folder / name).mkdir()
            cluster = service_speed.Ours(program, folder / name, 3)
            sides.append(
                service_speed.Side(stack.enter_context(cluster), client))
        for clients in CLIENTS:
            service_speed.measure(sides, "put", clients, rounds, seconds)

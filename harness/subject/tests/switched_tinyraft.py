"""The teaching Raft, with the bugs and the harmless habits that $FAULTS names."""
# mypy: disable-error-code=import

import concurrent.futures
import os
import signal
import threading
import time

import raftproof_kit as kit
from tinyraft_adapter import TinyNode

FAULTS = os.environ.get("FAULTS", "").split(",")
WORKER = concurrent.futures.ThreadPoolExecutor(1)


def spin() -> None:
    while True:
        pass


# Each happens when a node applies its second command.
EFFECTS = {
    "snapshot": lambda node: node.restore([]),
    "early": lambda _: 1 / 0,
    "apply": lambda _: os.kill(os.getpid(), signal.SIGSEGV),
    "loop": lambda _: spin(),
    "deadlock": lambda _: threading.Event().wait(),
    "exit": lambda _: os._exit(0),
    "thread": lambda _: WORKER.submit(int).result(),
    "slow": lambda _: time.sleep(0.02),
    "prints": lambda _: print("{ without a newline", end=""),
    "bytes": lambda _: os.write(1, b"\xff\0\x1b"),
}


class FaultyNode(TinyNode):
    def execute(self, command: int) -> int:
        position = super().execute(command)
        if position != 2:
            return position
        for fault in EFFECTS.keys() & FAULTS:
            EFFECTS[fault](self)
        return position - ("wrong" in FAULTS)

    def store(self, record: kit.Json) -> None:
        is_random = "random" in FAULTS and self.calls
        super().store(dict(record, time=time.monotonic_ns()) if is_random else record)


kit.serve(FaultyNode, "faulty 1.0", can=["log", "disk"])

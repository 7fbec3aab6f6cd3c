"""A subject whose replies a test prescribes.

    fake_subject.py RULES

RULES is a JSON object. Its keys are `do` values, optionally with a node, as in
"tick" or "tick 2". Each value is a list with one entry per such request in a
run; the last entry repeats. An entry is a reply, or the name of a function in
MISBEHAVIOURS, or "lead_unless_compacted", where only a `compact` before the
first tick counts, or "echo_unless_compacted", which sends node 2 a snapshot until
any `compact`, or "abort_if_unlucky", which aborts if the node's last seed is a
multiple of 10. In a reply, "$NAME" stands for a field of the request, and "$pid"
for the process id.

Without rules, this is a correct cluster of one node.
"""

from __future__ import annotations

import _json
import _signal as signal  # type: ignore[import]
import os
import sys
import time

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    Json = dict[str, Any]


# Importing json would take half of this program's time in the tests.
class Syntax:
    strict = True
    object_hook = object_pairs_hook = parse_constant = None
    parse_int, parse_float = int, float


SCAN = _json.make_scanner(Syntax)  # type: ignore[arg-type]
ENCODE = _json.make_encoder(
    None, str, _json.encode_basestring_ascii, None, ": ", ", ", False, False, True)


def loads(text: str) -> Any:
    return SCAN(text, 0)[0]


def dumps(value: object) -> str:
    return "".join(ENCODE(value, 0))


class Counter(dict[str, int]):
    def __missing__(self, key: str) -> int:
        return 0


LEADER = {"role": "leader", "term": 1, "first": 1, "from": 1}
HELLO = {"name": "fake 1", "network": "datagrams"}


def status_of(request: Json) -> Json:
    return LEADER if request.get("node", 1) == 1 else {**LEADER, "role": "follower"}


def hang() -> None:
    while True:
        time.sleep(60)


def abort() -> None:
    print("starting\nAssertion `index < 17' failed\nbacktrace", file=sys.stderr)
    os.abort()


def flood(stream: int, block: bytes) -> Callable[[], None]:
    def write_forever() -> None:
        while True:
            os.write(stream, block * 4096)

    return write_forever


def garbage() -> None:
    os.write(1, b"\x1b[31mnot \xff JSON\n")
    hang()


def close_output() -> None:
    os.close(1)
    hang()


def leave_daemon() -> None:
    """Leaves a grandchild that has its own session and ignores signals."""
    ready, done = os.pipe()
    if os.fork() == 0:
        os.setsid()
        if os.fork() == 0:
            signal.signal(signal.SIGTERM, signal.SIG_IGN)
            os.write(done, b"x")
            hang()
        os._exit(0)
    os.read(ready, 1)


def hang_with_daemon() -> None:
    leave_daemon()
    with open(os.environ["FAKE_READY"], "w") as fifo:
        fifo.write("ready")
    hang()


def log_much() -> None:
    os.write(2, b"x" * 5_000_000)


# After a function that returns, the correct reply follows.
MISBEHAVIOURS: dict[str, Callable[[], object]] = {
    "behave": lambda: None,
    "hang": hang,
    "abort": abort,
    "exit": lambda: sys.exit(3),
    "raise": lambda: {"known": 1}["unknown \x1b[2J"],
    "close_output": close_output,
    "endless_line": flood(1, b"aaaa"),
    "endless_lines": flood(1, b"{}\n"),
    "endless_errors": flood(2, b"log\n"),
    "log_much": log_much,
    "pad_reply": lambda: os.write(1, b" " * 15_000_000),
    "garbage": garbage,
    "leave_daemon": leave_daemon,
    "hang_with_daemon": hang_with_daemon,
}


class Fake:
    def __init__(self, rules: Json) -> None:
        self.rules = rules
        self.counts = Counter()
        self.commands: list[int] = []
        self.compacted = False
        self.seeds: dict[int, int] = {}

    def correct(self, request: Json) -> Json:
        events: list[Json] = []
        if request["do"] == "hello":
            return HELLO
        if request["do"] == "begin":
            self.counts.clear()
            self.commands = []
            self.compacted = False
            assert not os.listdir(request["folder"])
            os.mkdir(request["folder"] + "/data")
        elif request["do"] == "compact":
            self.counts["compactions"] += 1
            self.compacted |= not self.counts["tick"]
        elif request["do"] == "start":
            events = [{"is": "restore", "commands": self.commands}]
        elif request["do"] in ("call", "read"):
            if request["do"] == "call":
                self.commands.append(request["command"])
                events = [{"is": "apply", "command": request["command"]}]
            position = len(self.commands)
            events.append(
                {"is": "answer", "call": request["call"], "position": position}
            )
        return {"events": events, "status": status_of(request)}

    def reply(self, request: Json) -> str:
        if request["do"] == "start":
            self.seeds[request["node"]] = request["seed"]
        keys = (f"{request['do']} {request.get('node')}", request["do"])
        key = next((key for key in keys if key in self.rules), None)
        if key is None:
            return dumps(self.correct(request))
        entries = self.rules[key]
        entry = entries[min(self.counts[key], len(entries) - 1)]
        self.counts[key] += 1
        if entry == "lead_unless_compacted":
            role = "follower" if self.compacted else "leader"
            entry = {"status": {**LEADER, "role": role}}
        if entry == "echo_unless_compacted":
            echo = {"is": "send", "to": 2, "data": "", "kind": "snapshot"}
            entry = {"events": [] if self.counts["compactions"] else [echo]}
        if entry == "abort_if_unlucky":
            entry = "behave" if self.seeds[request["node"]] % 10 else "abort"
        if isinstance(entry, str):
            MISBEHAVIOURS[entry]()
            return dumps(self.correct(request))
        text = dumps({"status": status_of(request), **entry})
        for name, value in {**request, "pid": os.getpid()}.items():
            text = text.replace(f'"${name}"', dumps(value))
        return text


def main() -> None:
    fake = Fake(loads(sys.argv[1]))
    for line in sys.stdin:
        print(fake.reply(loads(line)), flush=True)


if __name__ == "__main__":
    main()

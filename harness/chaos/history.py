"""What clients asked for and were told, in one order."""

import collections
import dataclasses
import itertools
import json
import pathlib
import subprocess

NOT_LINEARIZABLE, UNDECIDED = 1, 3  # The exit codes of `raftproof lin`.
LARGER_BUDGET = "--budget", "200M"  # For the second try of an undecided history.
LIVES = 10**6  # Between the names that a process has one after the other.


class History:
    """Of registers, as `raftproof lin` reads it (harness/lin/lin_ops.h)."""

    def __init__(self, model: str = "register"):
        self.model = model
        self.clock = itertools.count()
        self.operations = []  # Appending is atomic, and so is next(clock).
        # A call of which nobody knows whether it is over never ends: who made it
        # goes on under another name.
        self.lives = collections.Counter()

    def begin(self):
        """When a call begins."""
        return next(self.clock)

    def record(self, process, key, does, began, state, argument=None,
               new=None, seen=None):
        """Now a call ends: `does` is r, w or cas, `state` ok, fail or unknown."""
        unknown = state == "unknown"
        operation = {"p": process + LIVES * self.lives[process], "f": does,
                     "k": key, "s": state, "t0": began,
                     "t1": None if unknown else next(self.clock)}
        self.lives[process] += unknown
        if does != "r":
            operation["a"] = argument
        if does == "cas":
            operation["b"] = new
        if does in ("r", "increment") and state == "ok":
            operation["o"] = seen
        self.operations.append(operation)

    def in_order(self) -> list[dict]:
        return sorted(self.operations, key=lambda one: one["t0"])

    def write(self, path):
        operations = self.in_order()
        with open(path, "w") as file:
            header = {"format": "lin-ops-1", "model": self.model,
                      "n": len(operations)}
            print(json.dumps(header), file=file)
            for i, operation in enumerate(operations):
                print(json.dumps({"id": i, **operation}), file=file)


@dataclasses.dataclass(frozen=True)
class Verdict:
    violated: bool
    undecided: bool
    output: str

    def conflict(self, history: History) -> tuple[list[int], str]:
        """After `--json`: the processes of the first conflict, and the reason."""
        first = next(part for part in json.loads(self.output)["files"][0]
                     ["wrong_or_open"] if "conflict" in part)
        operations = history.in_order()
        return [operations[i]["p"] for i in first["conflict"]], first["why"]


def check(raftproof: str, history: History, path: pathlib.Path,
          *options: str | pathlib.Path) -> Verdict:
    """Writes the history to `path`, and runs `raftproof lin` on it."""
    history.write(path)
    for budget in (), LARGER_BUDGET:
        done = subprocess.run([raftproof, "lin", path, *options, *budget],
                              text=True, check=False, capture_output=True)
        if done.returncode != UNDECIDED:
            break
    if done.returncode not in (0, NOT_LINEARIZABLE, UNDECIDED):
        raise RuntimeError(
            f"cannot check the history: {done.stdout}{done.stderr}")
    return Verdict(done.returncode == NOT_LINEARIZABLE,
                   done.returncode == UNDECIDED, done.stdout)

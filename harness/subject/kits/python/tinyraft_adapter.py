"""Connects tinyraft.py to Raftproof."""
# mypy: disable-error-code=import

import json

import raftproof_kit as kit
import tinyraft


class TinyNode(kit.Node):
    calls: tuple[int, ...] = ()  # For the state hash.

    # Requests of the harness.

    def on_start(self, seed: int, disk: list[str]) -> None:
        self.commands: list[int] = []
        self.raft = tinyraft.Raft(
            self.id, self.voters, self, [json.loads(row) for row in disk],
            seed, self.election_tick, self.heartbeat_tick)

    def on_tick(self) -> None:
        self.raft.tick()

    def on_deliver(self, sender: int, data: str) -> None:
        self.raft.receive(sender, json.loads(data))

    def on_call(self, call: int, command: int) -> None:
        self.calls += (call, command)
        if not self.raft.propose(command, lambda n: self.answer(call, n)):
            self.refuse(call)

    def status(self) -> kit.Json:
        raft = self.raft
        return {"role": raft.role, "term": raft.term, "vote": raft.vote,
                "leader": raft.leader, "commit": raft.commit, "log": raft.log,
                "state_hash": self.state_hash()}

    def state_hash(self) -> str | None:
        """Optional: it lets `raftproof explore` merge equal states."""
        if not self.wants_state_hash:
            return None
        import hashlib  # It loads OpenSSL, which slows the start.
        raft = self.raft
        state = dict(vars(raft), host=(self.commands, self.calls),
                     random=hash(raft.random.getstate()[1]),
                     callbacks=list(raft.callbacks))
        return hashlib.sha1(repr(state).encode()).hexdigest()

    # The interface tinyraft.Host.

    def transmit(self, to: int, message: tinyraft.Message) -> None:
        index = message.get("index", 0)
        self.send(to, json.dumps(message), kind=message["type"],
                  term=message["term"], index=index,
                  last=index + len(message.get("entries", ())),
                  reject=not message.get("ok", True))

    def store(self, record: tinyraft.Message) -> None:
        self.write(json.dumps(record))

    def fsync(self) -> None:
        self.sync()

    def execute(self, command: int) -> int:
        self.commands.append(command)
        self.apply(command)
        return len(self.commands)


if __name__ == "__main__":
    kit.serve(TinyNode, "tinyraft 1.0", can=["log", "disk"], network="datagrams",
              applies="at_most_once")

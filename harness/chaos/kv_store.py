"""How clients speak to kv_server: each call again until it is answered.

Every second client has no session. It asks again only when it was told that
nothing was done: so it shows whether that is true.
"""

import json
import time

from harness.chaos.values import name_of, value_of

GIVE_UP_SECONDS = 8  # After this a client takes what it does not know as so.
PATIENCE_SECONDS = 3
LISTED_MAX = 1000


def key_of_once(name):
    """Where a write of its own goes: below a prefix that can be listed."""
    writer, _, number = name.partition(".")
    return f"once/{writer}/{int(number) // LISTED_MAX}/{name}"


def definite_statuses(method: str, headers: dict[str, str]) -> tuple[int, ...]:
    """The statuses with which a server may report the result of a request."""
    if method == "GET":
        return 200, 404
    conditional = "If-Match" in headers or "If-None-Match" in headers
    return (204, 412) if conditional else (204,)


class KvStore:

    compares = True  # Whether a write may have a condition.

    def __init__(self, members):
        self.members = members
        self.position = 0  # A Raft-Index that some client has seen.

    def call(self, client, does, key, argument, new):
        """Returns ok, fail or unknown, and what was read."""
        if does == "r":
            answer = self.ask(client, "GET", key, None, {})
        else:
            headers = self.session(client)
            if does == "cas":
                headers["If-Match"] = f'"{value_of(argument).decode()}"'
            value = value_of(new if does == "cas" else argument)
            answer = self.ask(client, "PUT", key, value, headers)
        if answer is None:
            return "unknown", None
        status, _, body = answer
        seen = name_of(body) if does == "r" and status == 200 else None
        return "fail" if status == 412 else "ok", seen

    def create(self, client, name):
        """Writes a key that nobody else writes. Returns ok or unknown."""
        headers = self.session(client)
        if self.compares:
            headers["If-None-Match"] = "*"
        answer = self.ask(client, "PUT", key_of_once(name), value_of(name),
                          headers)
        if answer is None:
            return "unknown"
        if answer[0] != 204:
            raise AssertionError(
                f"client {client.number} retried the write of {name}, and the "
                "write was executed twice")
        return "ok"

    def session(self, client):
        if client.number % 2 == 0:
            return {}
        return {"Client-Id": str(client.number),
                "Client-Sequence": str(client.sequence),
                "Client-Since": str(self.position)}

    def ask(self, client, method, key, body, headers):
        """The answer; None if it is not known what became of the call."""
        again = method == "GET" or bool(self.session(client))
        give_up = time.monotonic() + GIVE_UP_SECONDS
        while time.monotonic() < give_up:
            member = client.random.choice(self.members.serving())
            answer = self.members.ask(member, method, f"/-/kv/{key}", body,
                                      headers, patience=PATIENCE_SECONDS)
            if answer and "Raft-Index" in answer[1]:
                self.position = int(answer[1]["Raft-Index"])
            if answer and answer[0] in definite_statuses(method, headers):
                return answer
            if answer and answer[0] not in (503, 504):
                raise AssertionError(f"{method} {key} returned status "
                                     f"{answer[0]}: {answer[2]!r}")
            if not again and (answer is None or answer[0] == 504):
                return None
            client.stopping.wait(client.random.uniform(0.01, 0.1))
        return None

    def write(self, member, key):
        """Through that member, until it is acknowledged."""
        status, _, body = self.members.retry("PUT", f"/-/kv/{key}", b"calm",
                                             members=[member])
        if status != 204:
            raise AssertionError(f"PUT {key} returned status {status}: "
                                 f"{body!r}")

    def read(self, member, key):
        """What that member says, when it says something."""
        answer = self.members.retry("GET", f"/-/kv/{key}", members=[member])
        if answer[0] not in definite_statuses("GET", {}):
            raise AssertionError(f"GET {key} returned status {answer[0]}: "
                                 f"{answer[2]!r}")
        return name_of(answer[2]) if answer[0] == 200 else None

    def pairs(self, member, prefixes):
        """All that a member has below these prefixes, without asking others."""
        found = {}
        for prefix in prefixes:
            answer = self.members.retry(
                "GET", f"/-/kv/?prefix={prefix}&limit={LISTED_MAX}&level=stale",
                members=[member])
            if answer[0] != 200:
                raise AssertionError(f"listing keys returned {answer}")
            listed = json.loads(answer[2])
            if listed["more"]:
                raise AssertionError(f"more than {LISTED_MAX} keys with prefix "
                                     f"{prefix}")
            for pair in listed["pairs"]:
                found[pair["key"]] = pair["value"]
        return found

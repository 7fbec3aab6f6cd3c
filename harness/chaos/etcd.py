"""Debian's etcd as the subject: the control of what is done to kv_server.

It has no sessions, so a write that nobody answered stays unknown; and it forgets
nothing that was written, since its files are the machine's.
"""

import base64
import json
import signal
import subprocess
import time

from harness.chaos.kv_store import (GIVE_UP_SECONDS, LISTED_MAX,
                                    PATIENCE_SECONDS, key_of_once)
from harness.chaos.members import Members
from harness.chaos.values import name_of, value_of

# What can be done to it without its help.
FAULTS = ("kill", "pause", "restart", "handover", "cut", "oneway", "delay",
          "slow", "reset", "close")


def text64(bytes_):
    return base64.b64encode(bytes_).decode()


class EtcdMembers(Members):

    def start_process(self, member):
        clients = f"http://127.0.0.1:{self.ports[member]}"
        cluster = ",".join(f"m{i}={url}" for i, url in self.founders.items())
        self.seeds[member] = None
        with open(self.log(member), "ab") as log:
            self.processes[member] = subprocess.Popen(
                [self.server, "--name", f"m{member}", "--data-dir",
                 self.files(member), "--listen-client-urls", clients,
                 "--advertise-client-urls", clients, "--listen-peer-urls",
                 f"http://127.0.0.1:{self.listens[member]}",
                 "--initial-advertise-peer-urls", self.peers[member],
                 "--initial-cluster", cluster, "--snapshot-count", "50",
                 "--heartbeat-interval", "50", "--election-timeout", "500",
                 "--logger", "zap", "--log-level", "warn"],
                stderr=log, stdin=subprocess.DEVNULL)

    def stop(self, member):
        """Its last deed in an orderly stop is to end by the same signal."""
        code = super().stop(member)
        return 0 if code == -signal.SIGTERM else code

    def post(self, member, path, body, patience=PATIENCE_SECONDS):
        """The answer of etcd's gateway, or None."""
        answer = self.ask(member, "POST", f"/v3/{path}",
                          json.dumps(body).encode(), patience=patience)
        return json.loads(answer[2]) if answer and answer[0] == 200 else None

    def answers(self, member):
        return self.post(member, "maintenance/status", {}, 1) is not None

    def ids(self):
        """What members call themselves, by their numbers."""
        for asked in self.running():
            if listed := self.post(asked, "cluster/member/list", {}, 1):
                ids = {int(one["name"][1:]): int(one["ID"])
                       for one in listed["members"] if one.get("name")}
                # The proxies learn who is who, too.
                self.proxies.names.update(
                    (f"{id_:x}", member) for member, id_ in ids.items())
                return ids
        return {}

    def hand_over(self, member):
        leader = self.leads()
        target = self.ids().get(member)
        if leader and target:
            self.post(leader, "maintenance/transfer-leadership",
                      {"targetID": str(target)})

    def leads(self):
        ids = self.ids()
        for member in self.running():
            status = self.post(member, "maintenance/status", {}, 1)
            if status and int(status.get("leader", 0)) == ids.get(member):
                return member
        return None


class EtcdStore:

    compares = True

    def __init__(self, members):
        self.members = members

    def call(self, client, does, key, argument, new):
        """Returns ok, fail or unknown, and what was read."""
        if does == "r":
            answer = self.ask(client, "kv/range", {"key": text64(b"%d" % key)})
            return ("unknown", None) if answer is None else (
                "ok", self.value_in(answer))
        value = {"key": text64(b"%d" % key), "value": text64(
            value_of(new if does == "cas" else argument))}
        if does == "w":
            return ("ok" if self.once(client, "kv/put", value) is not None
                    else "unknown"), None
        return self.swap(client, {
            "key": value["key"], "target": "VALUE", "result": "EQUAL",
            "value": text64(value_of(argument))}, value), None

    def create(self, client, name):
        key = text64(key_of_once(name).encode())
        return self.swap(client, {
            "key": key, "target": "CREATE", "result": "EQUAL",
            "create_revision": "0"}, {"key": key, "value": text64(
                value_of(name))})

    def swap(self, client, compare, put):
        answer = self.once(client, "kv/txn", {
            "compare": [compare], "success": [{"request_put": put}]})
        if answer is None:
            return "unknown"
        return "ok" if answer.get("succeeded") else "fail"

    def once(self, client, path, body):
        return self.members.post(client.random.choice(self.members.all()), path,
                                 body)

    def ask(self, client, path, body):
        give_up = time.monotonic() + GIVE_UP_SECONDS
        while time.monotonic() < give_up:
            if (answer := self.once(client, path, body)) is not None:
                return answer
            client.stopping.wait(client.random.uniform(0.01, 0.1))
        return None

    @staticmethod
    def value_in(answer):
        pairs = answer.get("kvs", [])
        return name_of(base64.b64decode(pairs[0]["value"])) if pairs else None

    def surely(self, member, path, body):
        """For when all faults are over."""
        end = time.monotonic() + 60
        while time.monotonic() < end:
            if (answer := self.members.post(member, path, body)) is not None:
                return answer
            time.sleep(0.1)
        raise AssertionError(f"member {member} never responded to {path}")

    def write(self, member, key):
        self.surely(member, "kv/put", {"key": text64(key.encode()),
                                       "value": text64(b"calm")})

    def read(self, member, key):
        return self.value_in(self.surely(
            member, "kv/range", {"key": text64(b"%d" % key)}))

    def pairs(self, member, prefixes):
        found = {}
        for prefix in prefixes:
            after = prefix[:-1] + chr(ord(prefix[-1]) + 1)
            answer = self.surely(member, "kv/range", {
                "key": text64(prefix.encode()), "serializable": True,
                "range_end": text64(after.encode()),
                "limit": str(LISTED_MAX + 1)})
            for pair in answer.get("kvs", []):
                key = base64.b64decode(pair["key"]).decode()
                found[key] = base64.b64decode(pair["value"]).decode()
        return found

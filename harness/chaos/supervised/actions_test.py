#!/usr/bin/env python3
"""Tests a description's actions, its check of the replicas, and held connections."""

import json
import re

from harness.chaos.supervised import testing
from harness.chaos.supervised.testing import KV_SERVER, WHOLE_KV_SERVER

WRITE = {"at": 0, "function": "write", "node": 1, "key": "x", "value": "1"}


def action(kind, node=1, at=0.2):
    return {"at": at, "kind": kind, "nodes": [node], "seconds": 0}


def with_action(body):
    return f"{KV_SERVER}async def act(client, node, nodes):\n    {body}\nACTIONS = [act]\n"


class ActionsTest(testing.ServerCase):
    def test_an_action_is_drawn_and_minimized_like_a_fault(self):
        erases = with_action("client.stop(node); await client.run(f'rm -r {node}/kv-{node}')")
        short = "--members", 1, "--clients", 1, "--trial", "6s", "--runs", 5, "--until-fall"
        self.assertIn("the action act begins", self.described(1, erases, "--faults", "act,pause", *short))
        (smallest,) = self.folder.glob("out/*/minimized.json")
        self.assertEqual([one["kind"] for one in json.loads(smallest.read_text())["faults"]], ["act"])

    def test_how_an_action_ends(self):
        for code, body, text in (
            (0, "return False", "the action act did not apply"),
            (0, "await client.http(7500, 'GET', '/')", "act gave up: nothing listens on port 7500"),
            (0, "await client.request(7001, 'GET', 'never')", "act gave up: "),
            (1, "assert node == 2, f'wrong node: {node}'", "AssertionError: wrong node: 1"),
            (1, "while True: await client.sleep(30)", "act at node 1 did not end in 60 s"),
            (3, "client.stop(7)", "ValueError: there is no node 7"),
        ):
            with self.subTest(body):
                quiet = with_action(body).replace("--data .", "--data . --tick 500")
                self.assertIn(text, self.replay(code, quiet, faults=[action("act")]))

    def test_a_node_may_exit_only_if_the_action_expects_it(self):
        body = "client.stop(1); client.start(1, 'false'); {}; await client.sleep(1); client.start(1, command(1, nodes))"
        self.replay(0, with_action(body.format("client.expect_exit(1)")), faults=[action("act")])
        output = self.replay(1, with_action(body.format("pass")), faults=[action("act")])
        self.assertIn("node 1 exited with code 1", output)
        crashes = body.format("client.expect_exit(1)").replace("'false'", "['sh', '-c', 'kill -SEGV $$']")
        self.assertIn("exited with signal 11", self.replay(1, with_action(crashes), faults=[action("act")]))

    def test_each_action_of_kv_server_completes(self):
        names = "backup", "damage", "new_disk", "replace", "transfer"
        faults = [action(name, index % 3 + 1, index * 0.1) for index, name in enumerate(names)]
        output = self.replay(0, WHOLE_KV_SERVER, members=3, seconds=30, faults=faults, operations=[WRITE])
        self.assertIn(f"faults that took effect: {', '.join(names)}\n", output)

    def test_damage_waits_until_a_promotion_survives_a_power_cut(self):
        steps = action("transfer", 2, 0.1), action("replace", 1, 0.2), action("damage", 2, 0.3)
        power_cut = action("power", at=1) | {"nodes": [1, 2, 3]}
        output = self.replay(0, WHOLE_KV_SERVER, members=3, seconds=4, faults=[*steps, power_cut])
        self.assertRegex(output, r"(?s)operator stops node 2.*cut the power.*damage is complete")

    def test_the_checks_of_kv_server_can_fail(self):
        for name, old, new, failure in (
            ("new_disk", "rm -r", "ls", "a member with an empty directory has a leader"),
            ("damage", "{usual} --repair", "{usual}", "node 1 exited with code 2"),
            ("backup", "dict[str, str] = {}\n\n    async", "dict = {'/lost': ''}\n    async", "lacks acknowledged writes"),
        ):
            with self.subTest(name):
                changed = WHOLE_KV_SERVER.replace(old, new)
                self.assertIn(failure, self.replay(1, changed, members=3, faults=[action(name)]))

    def test_replicas_that_differ_are_a_failure(self):
        apart = WHOLE_KV_SERVER.replace(
            "--id {node} --cluster {cluster} --port {7000 + node} --data .",
            "--cluster http://127.0.0.1:{8000 + node} --port {7000 + node} --data . --tick 500",
        )
        for method in "PUT", "GET":  # The clients see only node 1.
            apart = apart.replace(f'7000 + node, "{method}", f"/-/kv/', f'7001, "{method}", f"/-/kv/')
        self.assertIn("members differ: nodes 1 and 2", self.replay(1, apart, members=2))
        self.assertEqual(self.report()["falls"][0]["signature"], "check: replicas: members differ")


HELD = """
held, used = [], {}
async def write(client, node, key, value):
    if not held:
        held.append(await client.connect(7001))
    connection = held[0]
    try:
        status, _ = await client.http(connection, "PUT", f"/-/kv/{key}", value)
    except OSError:
        held[:] = [one for one in held if one is not connection]
        raise
    print("connection", used.setdefault(connection, len(used) + 1))
    return status == 204
"""


class ConnectionTest(testing.ServerCase):
    def test_operations_share_a_connection_until_it_breaks(self):
        writes = [WRITE | {"key": f"k{number}"} for number in range(3)]
        for faults, connections in ([], 1), ([action("kill")], 2):
            output = self.replay(0, KV_SERVER + HELD, faults=faults, operations=writes)
            self.assertEqual(len(re.findall(r"write k\d = 1 at node 1: acknowledged", output)), 3)
            self.assertEqual(max(re.findall(r"(?m)^connection (\d)", output)), str(connections))

    def test_a_request_leaves_the_rest_of_the_data_for_the_next(self):
        body = """with await client.connect(7001) as one:
        await client.request(one, "GET /-/livez HTTP/1.1\\r\\n\\r\\n", "HTTP/1.1 ")
        assert (await client.request(one, "", "..."))[0] == b"200"
        """
        self.assertIn("act is complete", self.replay(0, with_action(body), faults=[action("act")]))


if __name__ == "__main__":
    testing.main()

#!/usr/bin/env python3
"""Tests which responses of kv_server a client accepts for each request."""

import unittest
from unittest import mock

from harness.chaos.clients import Client
from harness.chaos.history import History
from harness.chaos.kv_store import KvStore
from harness.chaos.values import value_of

RECORDED = {("r", 200): "ok", ("r", 404): "ok", ("w", 204): "ok",
            ("cas", 204): "ok", ("cas", 412): "fail"}


def store_that_returns(status):
    members = mock.Mock()
    members.serving.return_value = [1]
    members.ask.return_value = status, {}, value_of("2.1")
    members.retry = members.ask
    return KvStore(members)


def recorded(operation, status):
    """The state that the history gets for an operation with this response."""
    client = Client(1, store_that_returns(status), History(), seed=1)
    client.seen[0] = "2.1"
    client.call(0, operation)
    return client.history.operations[0]["s"]


class KvStoreTest(unittest.TestCase):
    def test_a_status_that_fits_the_request_is_recorded(self):
        self.assertEqual({case: recorded(*case) for case in RECORDED}, RECORDED)

    def test_the_status_of_another_kind_of_request_is_a_violation(self):
        cases = {(operation, status) for operation, _ in RECORDED
                 for _, status in RECORDED}
        for operation, status in sorted(cases - RECORDED.keys()):
            with (self.subTest(operation=operation, status=status),
                  self.assertRaisesRegex(AssertionError, f"status {status}")):
                recorded(operation, status)

    def test_the_final_read_takes_only_404_for_a_missing_key(self):
        self.assertEqual(store_that_returns(200).read(1, 0), "2.1")
        self.assertIsNone(store_that_returns(404).read(1, 0))
        with self.assertRaisesRegex(AssertionError, "status 500"):
            store_that_returns(500).read(1, 0)


if __name__ == "__main__":
    unittest.main()

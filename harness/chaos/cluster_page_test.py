#!/usr/bin/env python3
"""Looks at the live page of a cluster of real processes, in a browser.

    cluster_page_test.py KV_SERVER
"""

import os
import shutil
import sys
import tempfile
import unittest

from harness.view.browser import require_browser, start_browser
from raft.example.kv_server.processes import Cluster, await_that

KV_SERVER = None


class ClusterPageTest(unittest.TestCase):

    def setUp(self):
        self.scratch = tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR"))
        self.addCleanup(shutil.rmtree, self.scratch, ignore_errors=True)
        os.environ["HOME"] = self.scratch

    def test_it_shows_who_leads_and_who_is_gone(self):
        with Cluster(KV_SERVER, self.scratch, 3) as cluster:
            browser = start_browser(self.scratch)
            self.addCleanup(browser.quit)
            leader = cluster.leader()
            watched = next(i for i in cluster.ports if i != leader)
            browser.get(f"http://127.0.0.1:{cluster.ports[watched]}/-/")

            def headline():
                return browser.find_element("id", "headline").text

            def rows():
                # The rows are replaced twice a second: ask for all at once.
                return browser.execute_script(
                    "return [...document.querySelectorAll('#members tr')]"
                    ".map(row => [row.dataset.id, row.textContent])")

            def text_of(member):
                return dict(rows()).get(str(member), "")

            await_that("the page names the leader",
                       lambda: f"Member {leader} is the leader" in headline())
            await_that("the page knows all members", lambda: len(rows()) == 3
                       and all("leader" in text or "follower" in text
                               for _, text in rows()))
            cluster.kill(leader)
            await_that("the page misses the old leader",
                       lambda: "unreachable" in text_of(leader))
            successor = cluster.leader()
            await_that("the page names the new leader",
                       lambda: f"Member {successor} is the leader"
                       in headline())
            self.assertIn("Raftproof", browser.title)
            browser.execute_cdp_cmd(
                "Emulation.setDeviceMetricsOverride",
                {"width": 390, "height": 800, "deviceScaleFactor": 1,
                 "mobile": False})
            self.assertLessEqual(browser.execute_script(
                "return document.documentElement.scrollWidth"), 390)
            severe = [line for line in browser.get_log("browser")
                      if line["level"] == "SEVERE"
                      and "ERR_CONNECTION_REFUSED" not in line["message"]]
            self.assertEqual(severe, [])


if __name__ == "__main__":
    require_browser()
    KV_SERVER = os.path.abspath(sys.argv[1])
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])

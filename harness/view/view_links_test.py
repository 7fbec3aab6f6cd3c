#!/usr/bin/env python3
"""Follows a violation to its cause in a browser, on a desktop and on a phone.

    view_links_test.py RAFTPROOF SAMPLE_PAGE
"""

import pathlib
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path("harness/view").resolve()))
import page_case  # noqa: E402

WIDTHS = (1280, 390)
# Node 2 acknowledges entry 2 in step 5, crashes, and loses its disk.
WIPED_FOLLOWER = """format: 1
setup { name: "reuse_ids" value: 1 }
actions { verb: TIMEOUT node: 1 }
actions { verb: DELIVER node: 1 peer: 2 type: "MsgVote" term: 2 index: 1 }
actions { verb: DELIVER node: 2 peer: 1 type: "MsgVoteResp" term: 2 }
actions { verb: DELIVER node: 1 peer: 2 type: "MsgApp" term: 2 index: 1 }
actions { verb: DELIVER node: 2 peer: 1 type: "MsgAppResp" term: 2 index: 2 }
actions { verb: CRASH node: 2 }
actions { verb: WIPE node: 2 }
actions { verb: BEAT node: 1 }
"""
ONE_WRITE = """format: 1
setup { name: "nodes" value: 1 }
setup { name: "drive" is: "node" }
actions { verb: TIMEOUT node: 1 until_idle: true }
actions { verb: PROPOSE node: 1 client: 1 until_idle: true }
subject { name: "raft::Node with kv_server" }
"""


class LinksTest(page_case.PageCase):

    def trace(self, text):
        path = pathlib.Path(self.scratch, "links.textproto")
        path.write_text(text)
        return path

    def at_each_width(self, page, fragment=""):
        self.addCleanup(self.browser.execute_cdp_cmd, "Emulation.clearDeviceMetricsOverride", {})
        for width in WIDTHS:
            self.browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
                "width": width, "height": 800, "deviceScaleFactor": 1, "mobile": False})
            self.open(page, fragment)
            yield width

    def step(self):
        return self.one("#panel h2").text.split()[1]

    def click(self, text):
        self.browser.find_element("xpath", f"//*[@id='evidence']//a[text()='{text}']").click()

    def go_back_to(self, step):
        from selenium.webdriver.support import wait  # noqa: PLC0415
        self.browser.back()
        wait.WebDriverWait(self.browser, 60).until(lambda _: self.step() == step)

    def test_a_false_belief_leads_to_its_acknowledgement_and_back(self):
        for _ in self.at_each_width(self.written(self.trace(WIPED_FOLLOWER))):
            self.assertEqual(self.step(), "7")
            self.assertEqual(self.one(".logs .named").text, "2")
            self.click("step 5")
            self.assertEqual(self.step(), "5")
            self.assertIn("receives node 2's acknowledgement up to entry 2", self.one("#story").text)
            self.assertEqual(self.count(".logs .named"), 0)
            self.go_back_to("7")
            self.click("index 2")
            self.assertEqual(self.one(".logs .named").text, "2")

    def test_the_page_names_the_step_that_replay_names(self):
        trace = self.trace(WIPED_FOLLOWER)
        replayed = subprocess.run([page_case.RAFTPROOF, "replay", trace], capture_output=True, text=True, check=False)
        self.assertIn("violated at action 8", replayed.stdout)
        for _ in self.at_each_width(self.written(trace)):
            self.assertIn("steps 7\N{EN DASH}8", self.one("#fall").get_attribute("textContent"))
            self.click("step 8")
            self.assertEqual(self.step(), "8")

    def test_a_crashed_node_shows_its_durable_log(self):
        for _ in self.at_each_width(self.written(self.trace(WIPED_FOLLOWER)), "#6"):
            self.assertEqual(self.one(".logs .durable .cell.at").get_attribute("title"), "entry 2 of term 2: empty")

    def test_enter_finds_the_next_match(self):
        self.open(self.short)
        self.press("/", "campaigns in term", "\n")
        first = self.chosen()
        self.press("\n")
        self.assertGreater(self.chosen(), first)

    def test_a_request_has_one_name(self):
        for _ in self.at_each_width(self.written(self.trace(ONE_WRITE)), "#2"):
            request = self.ask("return frames.calls[0].text")
            self.assertIn(f": {request}\n", self.ask("return [...document.querySelectorAll('.cell')].at(-1).title"))
            self.assertRegex(self.one("[data-name=clients]").get_attribute("textContent"),
                             f"{request} response: (ok|failed)")
            self.assertNotIn("command 1", self.one("#story").text)

    def test_a_pass_has_no_cross(self):
        self.open(self.short)
        self.assertTrue(self.one("#fall").text.startswith("\N{CHECK MARK}"))


if __name__ == "__main__":
    page_case.main()

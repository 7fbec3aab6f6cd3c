#!/usr/bin/env python3
"""Opens pages of `raftproof lin --html` in a browser without a screen.

    lin_html_test.py RAFTPROOF

One page is of a short history with a conflict; one is of 20,000 operations,
with some that never returned.
"""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path("harness/view").resolve()))
from browser import require_browser, start_browser  # noqa: E402

SHORT = pathlib.Path("corpus/histories/unique-stale-read.jsonl")
OPERATIONS = 20000
RAFTPROOF = None


def write_long(path):
    """Ten clients that write and read in turns, each after the one before; the
    last write of each thousand never returns."""
    lines = [{"format": "lin-ops-1", "model": "register", "n": OPERATIONS}]
    for i in range(OPERATIONS):
        write = i % 2 == 0
        lost = i % 1000 == 998
        lines.append({"id": i, "p": i % 10, "f": "w" if write else "r", "k": 0,
                      "a" if write else "o": i - i % 2,
                      "s": "unknown" if lost else "ok",
                      "t0": 2 * i, "t1": None if lost else 2 * i + 3})
    path.write_text("".join(json.dumps(line) + "\n" for line in lines))


class LinHtmlTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        cls.scratch = tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR"))
        cls.addClassCleanup(shutil.rmtree, cls.scratch, ignore_errors=True)
        os.environ["HOME"] = cls.scratch
        history = pathlib.Path(cls.scratch, "long.jsonl")
        write_long(history)
        cls.short = cls.page_of(SHORT, 1)
        cls.long = cls.page_of(history, 0)
        cls.browser = start_browser(cls.scratch)
        cls.addClassCleanup(cls.browser.quit)

    @classmethod
    def page_of(cls, history, code):
        page = pathlib.Path(cls.scratch, history.stem + ".html")
        done = subprocess.run([RAFTPROOF, "lin", history, "--html", page],
                              capture_output=True, text=True)
        assert done.returncode == code, done.stdout + done.stderr
        return page

    def open(self, page):
        # Away from the browser's own first page, which asks for a lot.
        self.browser.get("about:blank")
        for log in ("browser", "performance"):
            self.browser.get_log(log)
        self.url = page.as_uri()
        self.browser.get(self.url)

    def tearDown(self):
        self.assertEqual(self.browser.get_log("browser"), [],
                         "the page complained")
        asked = set()
        for line in self.browser.get_log("performance"):
            message = json.loads(line["message"])["message"]
            if message["method"] == "Network.requestWillBeSent":
                asked.add(message["params"]["request"]["url"])
        self.assertEqual(asked - {"about:blank", self.url, "data:,"}, set(),
                         "the page asked for more than itself")

    def text(self, selector):
        from selenium.webdriver.common.by import By
        return self.browser.find_element(By.CSS_SELECTOR, selector).text

    def press(self, *keys):
        from selenium.webdriver.common.action_chains import ActionChains
        ActionChains(self.browser).send_keys(*keys).perform()

    def data(self, name):
        return self.browser.execute_script(
            "return document.getElementById('lanes').dataset[arguments[0]]",
            name)

    def painted(self, name):
        """How many pixels of the picture have the colour of that name."""
        return self.browser.execute_script("""
            const canvas = document.getElementById('lanes');
            const pen = canvas.getContext('2d');
            pen.fillStyle = colours[arguments[0]];
            const wanted = parseInt(pen.fillStyle.slice(1), 16);
            const pixels = pen.getImageData(
                0, 0, canvas.width, canvas.height).data;
            let count = 0;
            for (let i = 0; i < pixels.length; i += 4) {
              count += (pixels[i] << 16 | pixels[i + 1] << 8 |
                        pixels[i + 2]) === wanted;
            }
            return count;""", name)

    def settle(self):
        """Waits until the picture shows what was asked for."""
        self.browser.execute_async_script(
            "requestAnimationFrame(() => requestAnimationFrame(arguments[0]))")

    def move_to(self, x, y):
        from selenium.webdriver.common.action_chains import ActionChains
        from selenium.webdriver.common.by import By
        canvas = self.browser.find_element(By.ID, "lanes")
        size = canvas.size
        ActionChains(self.browser).move_to_element_with_offset(
            canvas, x - size["width"] // 2, y - size["height"] // 2).perform()

    def place_of(self, operation):
        """The middle of an operation in the picture."""
        return self.browser.execute_script("""
            const op = ops[arguments[0]];
            return [(xOf(op.left) + xOf(op.right)) / 2,
                    yOf(op.track) + each / 2];""", operation)

    def show_all_operations(self):
        self.browser.execute_script("""
            document.getElementById('only').checked = false;
            showSelection();
            toAll();""")
        self.settle()

    def write_keys(self):
        """Three keys, of which `b` fails, with times that differ a lot."""
        history = pathlib.Path(self.scratch, "keys.csv")
        rows = ["client,op,key,value,start,end"]
        for i, key in enumerate("abc" * 8):
            start = 1_700_000_000_000_000_000 + 4 ** i
            rows.append(f"{11 - i % 12},put,{key},{123456789 + i},{start},"
                        f"{start + 1}")
        rows.append(f"3,get,b,123456790,{start + 5},{start + 6}")
        history.write_text("\n".join(rows) + "\n")
        return self.page_of(history, 1)

    def test_every_bar_in_view_has_its_whole_label(self):
        for page in (self.short, self.long, self.write_keys()):
            self.open(page)
            for _ in range(2):
                self.settle()
                bars = self.browser.execute_script("""
                    return drawnBars
                        .filter(({op}) => op.left >= from && op.right <= to)
                        .map(({op, label}) => [op.words, label]);""")
                self.assertGreaterEqual(len(bars), 2)
                for words, label in bars:
                    self.assertEqual(label, words)
                self.browser.execute_script(
                    "byId('only').checked = false; showSelection();")

    def test_one_key_is_shown_at_a_time_and_a_failing_one_first(self):
        from selenium.webdriver.common.by import By
        from selenium.webdriver.support.select import Select
        self.open(self.write_keys())
        keys = Select(self.browser.find_element(By.ID, "key"))
        self.assertEqual(
            [option.text for option in keys.options],
            ["b: not linearizable", "a: linearizable", "c: linearizable"])
        self.assertIn("on key 'b'", self.text("#explanation"))
        keys.select_by_index(2)
        self.settle()
        self.assertEqual(
            self.browser.execute_script("return ops.map((op) => op.id)"),
            list(range(2, 24, 3)))
        self.assertEqual(self.painted("bad"), 0)
        self.assertEqual(self.browser.execute_script("return tracks"),
                         [f"process {number}" for number in (0, 3, 6, 9)])

    def test_the_linearization_runs_through_the_bars_from_left_to_right(self):
        self.open(self.page_of(SHORT.with_name("repeated-ok.jsonl"), 0))
        self.assertIn("the linearization", self.text("#legend"))
        self.assertGreater(self.painted("ink"), 100)
        points = self.browser.execute_script("""
            return layout.orders[0].map((op) =>
                [op.left, op.point, op.returned === null ? 1e9 : op.right]);""")
        self.assertGreater(len(points), 10)
        for left, point, right in points:
            self.assertTrue(left < point < right)
        places = [point for _, point, _ in points]
        self.assertEqual(places, sorted(set(places)))

    def test_a_conflict_is_named_and_in_sight(self):
        self.open(self.short)
        self.assertEqual(self.text("#verdict"), "not linearizable")
        self.assertIn("process", self.text("#why"))
        named = self.text("#conflict").splitlines()
        self.assertGreaterEqual(len(named), 2)
        self.assertGreaterEqual(int(self.data("drawn")), len(named))
        self.assertGreater(self.painted("bad"), 300)

    def test_the_explanation_names_the_writes_behind_the_conflict(self):
        self.open(self.short)
        self.assertIn("Value 3 was last written by #2",
                      self.text("#explanation"))

    def test_a_lost_append_is_named_and_all_operations_can_be_shown(self):
        page = self.page_of(pathlib.Path("corpus/histories/append-lost.edn"), 1)
        self.addCleanup(self.browser.execute_cdp_cmd,
                        "Emulation.clearDeviceMetricsOverride", {})
        for width in (1280, 390):
            self.browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
                "width": width, "height": 800, "deviceScaleFactor": 1,
                "mobile": False})
            self.open(page)
            self.settle()
            self.assertIn('in #59, which lacks "x 2 52 y"',
                          self.text("#explanation"))
            self.assertEqual(self.browser.execute_script(
                "return drawnBars.filter(bar => bar.op.bad).length"), 2)
            self.browser.find_element("id", "to-all").click()
            self.settle()
            self.assertEqual(int(self.data("drawn")), 60)

    def test_a_history_without_operations_is_undecided(self):
        self.open(self.page_of(SHORT.with_name("empty.jsonl"), 3))
        self.assertEqual(self.text("#verdict"), "undecided")
        self.assertEqual(self.text("#why"), "the history has no operations")

    def test_a_label_never_shows_part_of_a_value(self):
        self.open(self.short)
        labels = self.browser.execute_script("""
            return Array.from({length: 200},
                              (_, width) => labelFor('read 15', width));
            """)
        self.assertEqual(set(labels), {"", "r 15", "read 15"})

    def test_processes_are_sorted(self):
        self.open(self.short)
        self.show_all_operations()
        self.assertEqual(
            self.browser.execute_script("return tracks"),
            [f"process {number}" for number in range(8)])

    def test_c_goes_back_to_the_conflict(self):
        self.open(self.short)
        at_first = self.data("from"), self.data("to")
        self.press("+")
        self.settle()
        self.assertNotEqual((self.data("from"), self.data("to")), at_first)
        self.press("c")
        self.settle()
        self.assertEqual((self.data("from"), self.data("to")), at_first)

    def test_the_legend_says_what_is_there(self):
        self.open(self.short)
        legend = self.text("#legend")
        self.assertIn("read", legend.splitlines())
        self.assertIn("in conflict", legend)
        self.open(self.long)
        legend = self.text("#legend")
        self.assertIn("outcome unknown", legend)
        self.assertNotIn("in conflict", legend)

    def test_an_operation_can_be_chosen_from_the_conflict(self):
        from selenium.webdriver.common.by import By
        self.open(self.short)
        item = self.browser.find_element(By.CSS_SELECTOR, "#conflict li")
        item.click()
        self.assertEqual("#" + self.data("chosen"), item.text.split()[0])
        self.assertIn("called at", self.text("#chosen"))

    def test_pointing_at_an_operation_tells_all(self):
        self.open(self.short)
        self.show_all_operations()
        self.move_to(*self.place_of(2))
        hint = self.text("#hint")
        self.assertTrue(hint.startswith("#2 process "), hint)
        self.assertIn("called at", hint)

    def test_what_never_returned_is_open_to_the_right(self):
        self.open(self.long)
        self.browser.execute_script(
            "show(ops[998].left - 20, ops[998].left + fullSpan())")
        self.settle()
        self.assertGreater(self.painted("unknown"), 50)
        # Its line is under the pointer where nothing else is.
        x, y = self.place_of(998)
        self.move_to(x + 120, y)
        self.assertIn("outcome unknown", self.text("#hint"))

    def test_20000_operations_can_be_read_and_seen_as_a_whole(self):
        from selenium.webdriver.common.keys import Keys
        self.open(self.long)
        self.assertEqual(self.text("#verdict"), "linearizable")
        some = int(self.data("drawn"))
        self.assertTrue(10 < some < 1000, some)
        for _ in range(3):
            self.press(Keys.ARROW_DOWN)
        self.assertEqual(self.data("chosen"), "2")
        self.assertIn("position 3 in the linearization", self.text("#chosen"))
        self.press("0")
        self.settle()
        self.assertEqual(int(self.data("drawn")), OPERATIONS)
        # A picture of all of them, drawn again and again.
        took = self.browser.execute_script("""
            const times = [];
            for (let i = 0; i < 15; ++i) {
              const begin = performance.now();
              draw();
              times.push(performance.now() - begin);
            }
            return Math.min(...times);""")
        self.assertLess(took, 100, "ms for a picture")
        self.press("+")
        self.settle()
        self.assertLess(int(self.data("drawn")), OPERATIONS)

    def test_texts_can_be_told_from_what_is_behind_them(self):
        for page in (self.short, self.long):
            self.open(page)
            wrong = self.browser.execute_script("""
                const light = (colour) => {
                  const channel = (i) => {
                    const part = parseInt(colour.slice(i, i + 2), 16) / 255;
                    return part <= 0.03928 ? part / 12.92 :
                                             ((part + 0.055) / 1.055) ** 2.4;
                  };
                  return 0.2126 * channel(1) + 0.7152 * channel(3) +
                      0.0722 * channel(5);
                };
                const contrast = (a, b) => {
                  const [low, high] = [light(a), light(b)].sort((a, b) => a - b);
                  return (high + 0.05) / (low + 0.05);
                };
                const wrong = [];
                // Both palettes, whichever the browser shows.
                const texts = document.querySelector('style').textContent
                    .split(':root').slice(1);
                for (const palette of texts) {
                  const of = (name) =>
                      palette.match(new RegExp('--' + name + ': (#[0-9a-f]+)'))[1];
                  const pairs = [['ink', 'ground'], ['ink', 'raised'],
                                 ['faint', 'ground'], ['faint', 'raised'],
                                 ['chosen', 'ground']];
                  for (const end of ['ok', 'failed', 'unknown', 'bad']) {
                    pairs.push([end, 'ground'], [end, 'raised'], ['label', end]);
                  }
                  for (const [a, b] of pairs) {
                    const ratio = contrast(of(a), of(b));
                    if (ratio < 4.5) wrong.push([a, b, ratio]);
                  }
                }
                return [texts.length, wrong];""")
            self.assertEqual(wrong, [2, []])

    def test_a_telephone_shows_all_of_it(self):
        self.open(self.short)
        # No window is that narrow, but the browser can do as if.
        self.browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
            "width": 390, "height": 800, "deviceScaleFactor": 2,
            "mobile": True})
        self.addCleanup(self.browser.execute_cdp_cmd,
                        "Emulation.clearDeviceMetricsOverride", {})
        self.settle()
        self.assertEqual(self.browser.execute_script(
            "return [innerWidth, document.documentElement.scrollWidth]"),
            [390, 390])
        # The lanes take what they need, and not the screen.
        self.assertLess(self.browser.execute_script(
            "return document.getElementById('lanes').clientHeight -"
            " (TOP + rowCount * each)"), 10)
        from selenium.webdriver.common.by import By
        self.show_all_operations()
        self.browser.find_element(By.ID, "to-all").click()
        self.settle()
        self.assertGreater(self.painted("ok"), 300)


if __name__ == "__main__":
    require_browser()
    RAFTPROOF = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main()

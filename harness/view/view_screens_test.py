#!/usr/bin/env python3
"""Looks at pages of `raftproof view --html` on screens of three sizes by day
and by night, and uses them as a finger does.

    view_screens_test.py RAFTPROOF SAMPLE_PAGE
"""

import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path("harness/view").resolve()))
import page_case  # noqa: E402
from page_case import TRACE  # noqa: E402

CHECKS = pathlib.Path("harness/view/screen_checks.js").resolve().read_text()
PHONE = (390, 664)
TABLET = (800, 1000)
LAPTOP = (1400, 900)
CONTRAST = 4.5


class ScreensTest(page_case.PageCase):

    def show(self, page, size, fragment=""):
        width, height = size
        command = self.browser.execute_cdp_cmd
        command("Emulation.setDeviceMetricsOverride",
                {"width": width, "height": height, "deviceScaleFactor": 1,
                 "mobile": size == PHONE})
        command("Emulation.setTouchEmulationEnabled",
                {"enabled": size != LAPTOP})
        self.set_theme("light")
        self.open(page, fragment)
        self.assertEqual(self.ask("return innerWidth"), width)

    def set_theme(self, theme):
        self.browser.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [
            {"name": "prefers-color-scheme", "value": theme}]})

    def check(self, call):
        """Asks one of the questions in screen_checks.js."""
        self.chosen_is_drawn()
        return self.ask(f"{CHECKS}\nreturn {call};")

    def chosen_is_drawn(self):
        self.browser.execute_async_script(
            "requestAnimationFrame(() => setTimeout(arguments[0], 0))")

    def pages(self):
        """Each page, and steps of it that are worth a look."""
        yield self.short, ("#0", "#3", "#15", "#18")
        yield self.long, ("#40", "#700", "")
        yield self.settle, ("#12", "")

    def test_nothing_is_cut_off_hidden_struck_through_or_unlabelled(self):
        for size in (PHONE, TABLET, LAPTOP):
            for page, fragments in self.pages():
                for fragment in fragments:
                    with self.subTest(size=size, page=page.name, at=fragment):
                        self.show(page, size, fragment)
                        self.assertEqual(self.check("tooWide()"), [])
                        self.assertEqual(self.check("hidden()"), [])
                        self.assertEqual(self.check("clippedTexts()"), [])
                        self.assertEqual(self.check("struckLabels()"), [])
                        if size != TABLET:
                            self.assertEqual(self.terms_without_a_label(), [])

    def test_fingers_find_what_they_press(self):
        for size in (PHONE, TABLET):
            self.show(self.long, size)
            self.assertEqual(self.check("tooSmall()"), [], size)

    def test_the_panel_stands_below_the_lanes_or_beside_them(self):
        for size, below in ((PHONE, True), (TABLET, True), (LAPTOP, False)):
            self.show(self.short, size, "#15")
            lanes = self.one("#diagram").rect
            panel = self.one("#panel").rect
            # Pixels are rounded.
            self.assertEqual(panel["y"] + 1 >= lanes["y"] + lanes["height"],
                             below, size)
            self.assertEqual(panel["x"] + 1 >= lanes["x"] + lanes["width"],
                             not below, size)
            self.assertGreater(lanes["height"], 200)
            self.assertGreater(panel["height"], 150)
            self.assertEqual(self.count(".lane"), 3)

    def test_texts_and_colours_stand_out(self):
        for page, fragments in self.pages():
            for fragment in fragments:
                self.show(page, LAPTOP, fragment)
                self.press("?")  # The legend's texts, too.
                for theme in ("light", "dark"):
                    self.set_theme(theme)
                    found = self.check(f"faintTexts({CONTRAST})")
                    with self.subTest(theme=theme, page=page.name, at=fragment):
                        self.assertGreater(found["count"], 100)
                        self.assertEqual(found["wrong"], [])
        for theme in ("light", "dark"):
            self.set_theme(theme)
            self.assertEqual(self.check(f"faintColours({CONTRAST})"), [], theme)

    def test_kinds_and_terms_are_told_without_colours(self):
        self.show(self.short, LAPTOP, "#15")
        patterns = self.ask(
            "return Object.values(FAMILIES).map(family => family.dashes)")
        self.assertEqual(len(set(patterns)), 6)
        drawn = self.ask("""
            return [...document.querySelectorAll('#families line')].map(
                line => line.getAttribute('stroke-dasharray'))""")
        self.assertEqual(len(set(drawn)), len(drawn))
        self.assertGreater(len(drawn), 1)

    def terms_without_a_label(self):
        return self.ask("""
            const first = stepAt(scroll.scrollTop - 1) +
                (scroll.scrollTop > 0);
            const end = stepAt(scroll.scrollTop + layout.height - ROW * 1.5);
            const labels =
                [...document.querySelectorAll('.label text')];
            const missing = [];
            for (let id = 1; id <= frames.nodes; ++id) {
              const near = labels.filter(label =>
                  Math.abs(label.getAttribute('x') - laneX(id)) <
                  layout.lane).map(label => label.textContent);
              for (let step = first; step <= end; ++step) {
                const {up, term} = nodeAt(step, id);
                if (!up || !term || near.some(text =>
                        text.split(' ').includes(`T${term}`))) {
                  continue;
                }
                missing.push([step, id, term]);
              }
            }
            return missing;""")

    def touch(self, start, end):
        points = [{"x": start[0] + (end[0] - start[0]) * i / 4,
                   "y": start[1] + (end[1] - start[1]) * i / 4}
                  for i in range(5)]
        send = self.browser.execute_cdp_cmd
        send("Input.dispatchTouchEvent",
             {"type": "touchStart", "touchPoints": points[:1]})
        for point in points[1:]:
            send("Input.dispatchTouchEvent",
                 {"type": "touchMove", "touchPoints": [point]})
        send("Input.dispatchTouchEvent",
             {"type": "touchEnd", "touchPoints": []})

    def test_swipes_step(self):
        self.show(self.short, PHONE, "#7")
        for place in ("#scroll", "#panel .story"):
            rect = self.one(place).rect
            y = rect["y"] + rect["height"] / 2
            self.touch((300, y), (120, y + 10))
            self.assertEqual(self.chosen(), 8, place)
            self.touch((120, y), (300, y - 10))
            self.assertEqual(self.chosen(), 7, place)
        # Up and down scrolls, and a table that is wider than the screen is
        # moved and not the page.
        self.touch((200, 300), (170, 200))
        self.assertEqual(self.ask("return state.chosen"), 7)
        self.show(self.long, PHONE, "#700")
        self.ask("document.querySelector('.logs').scrollIntoView()")
        rect = self.one(".logs").rect
        self.touch((300, rect["y"] + 20), (120, rect["y"] + 20))
        self.assertEqual(self.ask("return state.chosen"), 700)

    def test_buttons_step(self):
        self.show(self.short, PHONE, "#0")
        self.assertFalse(self.one("#back").is_enabled())
        self.one("#forth").click()
        self.one("#forth").click()
        self.assertEqual(self.chosen(), 2)
        self.one("#back").click()
        self.assertEqual(self.chosen(), 1)

    def test_it_plays(self):
        self.show(self.short, TABLET, "#0")
        play = self.one("#play")
        self.one('#speed option[value="5"]').click()
        play.click()
        self.assertEqual(play.text, "Pause")
        deadline = time.monotonic() + 20
        while play.text == "Pause" and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(self.chosen(), 18)
        self.one('#speed option[value="0.5"]').click()
        play.click()  # Anew, and slowly.
        self.assertEqual(self.chosen(), 0)
        self.press(" ")
        self.assertEqual(play.text, "Play")

    def test_long_logs_show_what_changes(self):
        for size in (PHONE, LAPTOP):
            self.show(self.long, size, "#0")
            found = self.ask("""
                const found = {changes: 0, scrolled: 0, unseen: []};
                const steps = frames.steps.map((_, step) => step).filter(
                    step => step && frames.steps[step].touched.some(
                        id => shownIndexes(step).some(
                            index => writes(step, id, index))));
                const every = Math.ceil(steps.length / 40);
                for (const step of steps.filter((_, i) => i % every === 0)) {
                  choose(step);
                  const cell = document.querySelector(
                      '.logs .fresh, .logs .removed');
                  if (!cell) continue;
                  ++found.changes;
                  const wide = cell.closest('.wide');
                  found.scrolled += wide.scrollLeft > 0;
                  const seen = wide.getBoundingClientRect();
                  const place = cell.getBoundingClientRect();
                  if (place.left < seen.left || place.right > seen.right) {
                    found.unseen.push(step);
                  }
                }
                return found;""")
            self.assertGreater(found["changes"], 20)
            self.assertGreater(found["scrolled"], 10)
            self.assertEqual(found["unseen"], [])

    def test_who_reads_the_logs_goes_on_doing_so(self):
        self.show(self.long, PHONE, "#700")
        top = """
            return document.querySelector('[data-name=logs]')
                .getBoundingClientRect().top - panel.getBoundingClientRect().top
            """
        self.ask("panel.scrollTop = document.querySelector("
                 "'[data-name=logs]').offsetTop - 5")
        before = self.ask(top)
        self.ask("for (let i = 0; i < 5; ++i) choose(state.chosen + 1)")
        self.assertAlmostEqual(self.ask(top), before, delta=1)

    def test_the_command_can_be_copied(self):
        from selenium.webdriver.common.keys import Keys
        self.show(self.short, LAPTOP)
        command = f"{page_case.RAFTPROOF} replay {TRACE.absolute()} --verbose"
        self.assertEqual(self.one("#command").text, command)
        self.one("#copy").click()
        deadline = time.monotonic() + 10
        while self.one("#copy").text == "Copy" and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(self.one("#copy").text, "Copied")
        self.one("#search").send_keys(Keys.CONTROL, "v")
        self.assertEqual(self.ask("return search.value"), command)


if __name__ == "__main__":
    page_case.main()

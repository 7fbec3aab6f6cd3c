"""The report's page in a browser without a screen: at three sizes, light and
dark, and with keys alone."""

import os
import pathlib
import tempfile

from harness.campaign.report import page
from harness.campaign.tests import campaign_report_test
from harness.view.browser import require_browser, start_browser

# The texts whose contrast with what is behind them is below 4.5 (WCAG).
FAINT = """
const parse = color => color.match(/[\\d.]+/g).map(Number);
const light = color => {
  const [r, g, b] = parse(color).map(c => c / 255).map(
      c => c <= 0.03928 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4);
  return 0.2126 * r + 0.7152 * g + 0.0722 * b;
};
const behind = element => {
  for (let at = element; at; at = at.parentElement) {
    const color = getComputedStyle(at).backgroundColor;
    if ((parse(color)[3] ?? 1) > 0) return color;
  }
  return 'rgb(255, 255, 255)';
};
return [...document.body.querySelectorAll('*')].filter(element => {
  if (![...element.childNodes].some(
      node => node.nodeType === 3 && node.data.trim())) return false;
  const both = [light(getComputedStyle(element).color), light(behind(element))];
  return (Math.max(...both) + 0.05) / (Math.min(...both) + 0.05) < 4.5;
}).map(element => element.className + ': ' + element.textContent);
"""


def write(folder):
    view = campaign_report_test.view_of(
        folder / "store", ["log_matching: #", "x" * 200 + ": #"])
    view["falls"][0].update(page="x.html", file="x.textproto")
    path = folder / "report.html"
    path.write_text(page.page(view))
    return path


def check_sizes(browser):
    for width in (360, 390, 800, 1400):
        browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", dict(
            width=width, height=900, deviceScaleFactor=1, mobile=False))
        wide = browser.execute_script(
            "return document.documentElement.scrollWidth")
        assert wide <= width, f"at {width} it is {wide} wide"
        cut = browser.execute_script(
            "return [...document.querySelectorAll('.wide')].filter("
            "table => table.scrollWidth > table.clientWidth).length")
        assert width == 800 or not cut, f"at {width} {cut} tables are cut off"


def check_colours(browser):
    for scheme in ("light", "dark"):
        browser.execute_cdp_cmd("Emulation.setEmulatedMedia", dict(
            features=[dict(name="prefers-color-scheme", value=scheme)]))
        faint = browser.execute_script(FAINT)
        assert not faint, f"{scheme}: {faint}"


def check_keys(browser):
    from selenium.webdriver.common.action_chains import ActionChains
    from selenium.webdriver.common.keys import Keys

    def press(key):
        ActionChains(browser).send_keys(key).perform()
        return browser.execute_script(
            "const at = document.activeElement;"
            "return [at.tagName, at.className, !!at.parentElement.open]")

    assert [press(Keys.TAB)[0] for _ in range(2)] == ["A", "A"]
    assert press(Keys.TAB) == ["SUMMARY", "", False]
    assert press(Keys.ENTER) == ["SUMMARY", "", True]
    assert press(Keys.ENTER) == ["SUMMARY", "", False]
    reached = [press(Keys.TAB)[1] for _ in range(20)]
    assert reached.count("wide") >= 3, reached  # Tables, to be scrolled.


def check_contents(browser):
    """The list names each violation, and its links open them."""
    for width in (1280, 390):
        browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", dict(
            width=width, height=900, deviceScaleFactor=1, mobile=False))
        browser.get(browser.current_url.partition("#")[0])
        links = browser.find_elements("css selector", ".contents a")
        assert len(links) == 2 and links[0].text.startswith("log_matching")
        links[0].click()
        opened = browser.execute_script(
            "return [...document.querySelectorAll('details[id]')].map("
            "one => one.open)")
        assert opened == [True, False], opened
        terms = {one.text for one in browser.find_elements("tag name", "dt")}
        assert {"pct", "Edges", "Corpus replays"} <= terms, terms


def main():
    require_browser()
    with tempfile.TemporaryDirectory(
            dir=os.environ.get("TEST_TMPDIR")) as folder:
        folder = pathlib.Path(folder)
        os.environ["HOME"] = str(folder)
        browser = start_browser(folder)
        try:
            browser.get(write(folder).as_uri())
            assert browser.title.startswith("Failed: 2 new"), browser.title
            check_sizes(browser)
            check_colours(browser)
            check_keys(browser)
            check_contents(browser)
            complaints = browser.get_log("browser")
            assert not complaints, complaints
        finally:
            browser.quit()
    print("the page is as it should be")


if __name__ == "__main__":
    main()

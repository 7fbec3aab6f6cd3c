"""The ticks of a chart are round, cover the data, and match the line."""

import re
import unittest

from harness.support.chart import Axis, chart, time_axis


def labels(axis, largest):
    return [axis.tick_label(tick) for tick in axis.ticks(largest)]


class ChartTest(unittest.TestCase):

    def test_counts_have_round_ticks(self):
        self.assertEqual(labels(Axis(""), 0), ["0", "1"])
        self.assertEqual(labels(Axis(""), 100),
                         ["0", "20", "40", "60", "80", "100"])
        self.assertEqual(labels(Axis(""), 1_700_000),
                         ["0", "500k", "1M", "1.5M", "2M"])

    def test_times_have_round_ticks(self):
        self.assertEqual(labels(time_axis(""), 89), ["0s", "30s", "1m", "1m30s"])
        self.assertEqual(labels(time_axis(""), 8 * 3600),
                         ["0s", "2h", "4h", "6h", "8h"])

    def test_the_line_is_scaled_to_the_last_ticks(self):
        html = "".join(chart("", [(0, 0), (7, 3)], Axis(""), Axis("")))
        self.assertEqual(re.findall(r"<span>(\d+)", html), list("321002468"))
        self.assertIn('d="M0.00,100.00 87.50,0.00"', html)

    def test_titles_stay_text(self):
        html = "".join(chart('"<t>', [(0, 0)], Axis("<x>"), Axis("<y>")))
        self.assertNotRegex(html, "<[txy]>")


if __name__ == "__main__":
    unittest.main()

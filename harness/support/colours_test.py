"""Colours are for terminals, and not for all of them."""

import io
import unittest
from unittest import mock

from harness.support import colours


class Terminal(io.StringIO):
    def isatty(self):
        return True


class ColoursTest(unittest.TestCase):

    def said(self, out, **environment):
        with mock.patch.dict("os.environ", environment, clear=True):
            return colours.good("fine", out), colours.bad("fell", out)

    def test_news_have_colours_on_a_terminal(self):
        self.assertEqual(self.said(Terminal(), TERM="xterm"),
                         ("\033[32mfine\033[0m", "\033[31mfell\033[0m"))

    def test_elsewhere_and_where_they_are_not_wanted_there_are_none(self):
        plain = ("fine", "fell")
        self.assertEqual(self.said(io.StringIO()), plain)
        with mock.patch("sys.stdout", None):
            self.assertEqual(self.said(None), plain)
        self.assertEqual(self.said(Terminal(), NO_COLOR="1"), plain)
        self.assertEqual(self.said(Terminal(), TERM="dumb"), plain)


unittest.main()

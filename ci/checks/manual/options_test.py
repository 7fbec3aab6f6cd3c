"""Each option of the library is drawn by the simulator, or exempt with a reason."""

import re
import unittest

from harness.support.paths import ROOT

STRUCTS = {  # The name of its fields in the manual, and where the struct is.
    "Config::": ("Config", "raft/core/config.h"),
    "NodeOptions::": ("NodeOptions", "raft/cluster/node/node_options.h"),
    "DiskOptions::": ("DiskOptions", "raft/durable/disk_storage/disk_storage.h"),
    "DiskOptions::log.": ("LogOptions", "raft/durable/wal/log_options.h")}
NESTED = {"NodeOptions::config", "DiskOptions::log"}


def fields_of(struct, header):
    body = re.search(rf"(?ms)^struct {struct} \{{(.*?)^\}};", header)[1]
    body = re.sub(r"(?m)//.*|^ *(static|friend) .*", "", body)
    # An initializer may be a lambda, and a type may have parameters.
    return [re.search(r"(\w+)\s*(=|\{|$)", member.strip())[1]
            for member in body.split(";") if member.strip()]


class OptionsTest(unittest.TestCase):
    def test_fields_are_read_in_each_form(self):
        self.assertEqual(fields_of("A", """struct A {
  static A Make() { return {}; }
  int plain;  // A; b.
  std::chrono::milliseconds braced{1};
  std::function<void(int named)>
      wrapped = [](int) {};
};"""), ["plain", "braced", "wrapped"])

    def test_each_field_is_drawn_or_exempt(self):
        fields = {prefix + field for prefix, (struct, path) in STRUCTS.items()
                  for field in fields_of(struct, (ROOT / path).read_text())} - NESTED
        settings = (ROOT / "docs/settings.md").read_text().partition("## Whole servers")[0]
        drawn = set(re.findall(r"\(`(\w+::[\w.]+)`\) \|", settings))
        table = (ROOT / "docs/contributing/exemptions.md").read_text()
        exempt = {name for names in re.findall(r"(?m)^\| (`(?:Config|\w+Options)::.*?) \| .+ \|$", table)
                  for name in re.findall("`(.*?)`", names)}
        self.assertEqual(fields - drawn, exempt, "give the field a row, or a reason in exemptions.md")


if __name__ == "__main__":
    unittest.main()

"""Checks that every size limit of the core and the on-disk log is configurable.

A hard-coded limit cannot be made small enough for tests to cross it. KNOWN and
FORMAT in this file list the constants that are not such limits. Any other
constant, and any large literal, is an error.
"""

import re
import sys

from ci.checks.root_argument import root_argument

FILES = ("raft/core/*", "raft/log/*", "raft/tracker/*", "raft/raw_node.*",
         "raft/driver.*", "raft/durable/wal/*", "raft/durable/disk_storage/*",
         "raft/durable/snapshots/*", "raft/durable/file_system/paths.*")
KNOWN = {
    "kLargest": "numbers that no cluster lives to see",
    "kLongAgo": "a number of terms, which any schedule can pass",
    "kLeaseMarginMin": "what Config::Recommended sets",
    "kMegabyte": "a unit of what Config::Recommended sets",
    "kGigabyte": "the same",
    "kPlaceBytes": "what LogOptions has unless somebody sets it",
    "kUsualWriteBytes": "what ReplaceFile takes unless it is told",
    "kPieceBytes": "at most DiskOptions::page_bytes are read",
    "kPagesMax": "a number of pages, which small ones soon pass",
    "kPageExcessBytes": "only halves the number of cached pages",
    "kPlacesMax": "a number of places, which near ones soon pass",
    "kLongRecordBytes": "longer records are accepted too, after one more check",
    "kHeadBytesMax": "after a longer head, `synced` still has the log's number",
}
# What cannot be otherwise in a log that others can read.
FORMAT = {"kDigits", "kEntryFieldsMax", "kFrameUnit", "kPadded",
          "kPaddingShift", "kRecordBytesLimit", "kRecordFieldsMax",
          "kSectorBytes", "kTypeTag", "kCrcTag", "kDataTag", "kNumberTag",
          "kCheckTag", "kMarkTag", "kHeaderBytesMax", "kSnapshotBytesMax",
          "kMarkBytesMax", "kSyncedFieldBytes", "kSyncedLineBytes"}
# Texts limit nothing.
CONSTANT = re.compile(r"\bconstexpr\b(?! std::string_view)[^;(]*?"
                      r"\b(k[A-Z]\w*)\s*[=;{]")
LARGE = re.compile(r"(?<![\w.])(?:\d{4,}|1(?:u|ull)?\s*<<\s*\d\d?)\b")
NAMED = re.compile(r"\bconstexpr\b[^;]*;")
OPTIONS = re.compile(r"^struct \w+Options \{.*?^\};", re.DOTALL | re.MULTILINE)


def wrong_in(text):
    """Yields what of a source is no limit of a Config."""
    code = re.sub(r'//[^\n]*|"(?:\\.|[^"\\])*"', "", text)
    code = OPTIONS.sub("", code)
    for name in CONSTANT.findall(code):
        if name not in KNOWN and name not in FORMAT:
            yield f"{name}: make this limit configurable, or add it to KNOWN"
    for number in LARGE.findall(NAMED.sub("", code)):
        yield f"{number}: large literal; make the limit configurable"


# A source, and how much is wrong in it.
PLANTED = [
    ("constexpr uint64_t kScanPageBytes = 1 << 20;", 1),
    ("constexpr Term kLongAgo = 3;  // 4096", 0),
    ("Read(low, high, 1 << 20);", 1),
    ("if (bytes > 65536) return;", 1),
    ("inline constexpr size_t kMost{64};", 1),
    ("uint64_t kUnlimited; Log(\"10000\"); x = y << 8;", 0),
    ("constexpr std::string_view kTail = \"tail\";", 0),
    ("struct LogOptions {\n  uint64_t bytes = 1 << 20;\n};\nf(1 << 20);", 1),
]


def main():
    root = root_argument(__doc__)
    for text, count in PLANTED:
        if len(list(wrong_in(text))) != count:
            sys.exit(f"self-test: got {list(wrong_in(text))} in: {text}")
    sources = [path for pattern in FILES for path in sorted(root.glob(pattern))
               if path.suffix in (".h", ".cc")
               and not re.search(r"_(test|fuzz)\.cc$", path.name)]
    if len(sources) < 30:
        sys.exit(f"found only {len(sources)} sources, expected at least 30")
    wrong = [f"{path.relative_to(root)}: {what}" for path in sources
             for what in wrong_in(path.read_text())]
    seen = "".join(path.read_text() for path in sources)
    wrong += [f"ci/checks/limits_test.py: remove the unused {name}"
              for name in sorted(KNOWN.keys() | FORMAT) if name not in seen]
    for what in wrong:
        print(what, file=sys.stderr)
    print(f"{len(sources)} sources, {len(wrong)} errors")
    sys.exit(1 if wrong else 0)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Compares the verdicts of `raftproof lin` with the expected ones.

Reads every *expected.tsv under the folder. The first line of a table names its
columns. `file` is a path relative to the table. A table also has either:

  expected       linearizable, illegal (not linearizable), nothing (no
                 operations to check) or bad (not a valid history); or
  options, exit  the options to pass, and the expected exit code.

The last line is `N passed, N failed`.
"""

import argparse
import csv
import json
import pathlib
import subprocess
import sys

VERDICTS = {"linearizable": "linearizable", "illegal": "not linearizable",
            "nothing": "undecided", "bad": "bad input"}
SECONDS_MOST = 60


def rows(folder):
    """Yields each row of each table, its file named from the folder on."""
    for table in sorted(folder.rglob("*expected.tsv")):
        with table.open(newline="") as lines:
            for row in csv.DictReader(lines, delimiter="\t"):
                row["file"] = str(
                    (table.parent / row["file"]).relative_to(folder))
                yield row


def verdicts(raftproof, folder, files):
    """Returns what `raftproof lin` says of each file."""
    done = subprocess.run([raftproof, "lin", "--json", *files], cwd=folder,
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                          check=False)
    results = json.loads(done.stdout)["files"]
    return {result["file"]: result.get("verdict", "bad input")
            for result in results}


def wrong_with(raftproof, folder, row):
    """Returns what is wrong with the answer to one file; empty if nothing."""
    try:
        done = subprocess.run(
            [raftproof, "lin", *row["options"].split(), row["file"]],
            cwd=folder, capture_output=True, text=True, timeout=SECONDS_MOST,
            check=False)
    except subprocess.TimeoutExpired:
        return f"no result within {SECONDS_MOST} seconds"
    if done.returncode != int(row["exit"]):
        return (f"expected exit code {row['exit']}, got {done.returncode}: "
                f"{(done.stdout + done.stderr).strip()[:500]}")
    if done.returncode == 2 and len(done.stderr.splitlines()) != 1:
        return f"expected a one-line error, got: {done.stderr[:500]}"
    return ""


def main():
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("raftproof", type=pathlib.Path, help="the raftproof "
                                                             "binary")
    parser.add_argument("folder", type=pathlib.Path,
                        help="directory with histories and tables")
    options = parser.parse_args()
    raftproof, folder = options.raftproof.resolve(), options.folder
    wrong, count = [], 0
    expected = {}
    for row in rows(folder):
        count += 1
        if "expected" in row:
            expected[row["file"]] = VERDICTS[row["expected"]]
            continue
        what = wrong_with(raftproof, folder, row)
        if what:
            wrong.append(f"{row['file']} {row['options']}: {what}")
    given = verdicts(raftproof, folder, list(expected)) if expected else {}
    wrong += [f"{file}: expected {verdict}, got "
              f"{given.get(file)}" for file, verdict in expected.items()
              if given.get(file) != verdict]
    if count == 0:
        wrong.append(f"{folder}: no *expected.tsv found")
        count = 1
    for what in wrong:
        print(what)
    print(f"{count - len(wrong)} passed, {len(wrong)} failed")
    sys.exit(1 if wrong else 0)


if __name__ == "__main__":
    main()

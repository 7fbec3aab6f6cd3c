#!/bin/sh
# What is counted outlives the program.
set -eu
for times in 1 2 3; do
  said=$("$1" "$TEST_TMPDIR/data")
  [ "$said" = "started $times times" ] || {
    echo "after $times starts: $said"
    exit 1
  }
done

#!/bin/sh
# Campaign stores of release 0.5.0 have commands that `bazel run` this target.
exec "$(dirname "$0")/../raftproof" rapidcheck --json "$@"

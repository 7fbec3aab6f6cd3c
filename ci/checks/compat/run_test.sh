#!/bin/sh
# Runs a Python test of this folder in the real tree, since the tests call the
# commands in ci/.
#
#   run_test.sh MODULE FILE...   the files are the programs under test
set -eu
module=$1
shift
export RAFTPROOF_PROGRAMS="$TEST_TMPDIR/programs" TMPDIR="$TEST_TMPDIR"
mkdir -p "$RAFTPROOF_PROGRAMS"
for file in "$@"; do
  ln -sf "$(readlink -f "$file")" "$RAFTPROOF_PROGRAMS/$(basename "$file")"
done
cd "$(dirname "$(readlink -f "$0")")/../../.."
export PYTHONDONTWRITEBYTECODE=1
exec ci/lib/run_module.sh "ci.checks.compat.$module"

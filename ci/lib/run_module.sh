#!/usr/bin/env bash
# Runs a Python module of this checkout, in the caller's working directory.
#
#   ci/lib/run_module.sh harness.support.units_test [ARGUMENT...]
set -euo pipefail

# shellcheck source=ci/lib/env.sh
. "$(dirname "$(readlink -f "$0")")/env.sh"
# With -P (Python 3.11), no file in the working directory can replace a module.
# The program's file name usually has its version, which saves starting it.
if [[ $(readlink -f "$(command -v python3)") != */python3.1[1-9] ]] &&
  ! python3 -P -S -c '' 2>/dev/null; then
  "$root/ci/setup" --campaign >&2 || exit 2
  hash -r
fi
exec python3 -P -m "${1:?name a module, such as harness.campaign}" "${@:2}"

#!/usr/bin/env bash
# Runs a Python module of this checkout, in the caller's working directory.
#
#   ci/run_module.sh harness.support.units_test [ARGUMENT...]
set -euo pipefail

# shellcheck source=ci/env.sh
. "$(dirname "$(readlink -f "$0")")/env.sh"
# With -P, no file in the working directory can replace a module.
exec python3 -P -m "${1:?name a module, such as harness.campaign}" "${@:2}"

# shellcheck shell=bash
# The environment of every command in ci/. Source it from bash. It sets `root`
# to the checkout and leaves the working directory as it is.

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
export PYTHONPATH=$root${PYTHONPATH:+:$PYTHONPATH}

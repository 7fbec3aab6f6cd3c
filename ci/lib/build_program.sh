#!/usr/bin/env bash
# Builds programs of //harness, silently if little is to be built.
#
#   ci/lib/build_program.sh [NAME...]      default: raftproof_server
#
# RAFTPROOF_CONFIG is the Bazel configuration, by default opt. raftproof calls
# this through RAFTPROOF_BUILD_SERVER when a command needs the second program.
set -euo pipefail

# shellcheck source=ci/lib/env.sh
. "$(dirname "$0")/env.sh"
log=$(mktemp)
trap 'rm -f "$log"' EXIT

config=${RAFTPROOF_CONFIG:-opt}
names=("${@:-raftproof_server}")
job=--build
[[ ${names[*]} != raftproof ]] || job=--campaign
[[ $config != debug ]] || job=--debug

build() {
  "$root/ci/setup" "$job"
  cd "$root"
  bazel build --config="$config" "${names[@]/#///harness:}"
}

is_building() {
  kill -0 "$building" 2>/dev/null
}

(build) </dev/null >"$log" 2>&1 &
building=$!
for ((i = 0; i < 50; ++i)); do
  is_building || break
  sleep 0.1
done
if is_building && grep -q "Another command" "$log"; then
  echo "ci/raftproof: waiting for another build in this checkout ..." >&2
  while is_building && ! grep -q "^Loading\|^Analyzing\|^INFO" "$log"; do
    sleep 0.1
  done
fi
if is_building; then
  echo "ci/raftproof: building, which takes minutes the first time ..." >&2
fi
if ! wait "$building"; then
  cat "$log" >&2
  echo "ci/raftproof: build failed" >&2
  exit 2
fi

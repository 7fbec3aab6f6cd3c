# shellcheck shell=bash
# Part of ci/setup. Uses the caller's `fail`.

# Runs a command that calls apt-get. Another program may hold one of apt's locks,
# as the updater of a fresh machine does. apt's own DPkg::Lock::Timeout does not
# cover the locks of the package lists and of the downloads.
waiting_for_apt() {
  local errors status deadline=$((SECONDS + ${RAFTPROOF_APT_WAIT:-900})) waits=""
  while true; do
    status=0
    { errors=$(LC_ALL=C "$@" 2>&1 >&3) || status=$?; } 3>&1
    if ((status == 0)) || [[ $errors != *'Could not get lock'* ]]; then
      [[ -z $errors ]] || echo "$errors" >&2
      return "$status"
    fi
    ((SECONDS < deadline)) || fail "another program still holds apt's lock: $errors"
    [[ $waits ]] || echo "ci/setup: waiting for another program to release apt's lock" >&2
    waits=1
    sleep 1
  done
}

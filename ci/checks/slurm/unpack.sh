#!/usr/bin/env bash
# Unpacks Debian's Slurm and MUNGE into out/slurm, for `ci/setup --slurm`.
# Installing these packages would start their daemons and enable them at boot.
# Unpacking runs no maintainer script and leaves the system as it is.
set -euo pipefail

packages=(slurmctld slurmd slurm-client slurm-wlm-basic-plugins munge)
out=$(cd "$(dirname "$0")/../../.." && pwd)/out

fail() {
  echo "ci/setup: $1" >&2
  exit 1
}

# shellcheck source=ci/lib/apt.sh
. "$(dirname "$0")/../../lib/apt.sh"

[[ ! -d $out/slurm ]] || exit 0
((EUID == 0)) || fail "--slurm needs root"
echo "ci/setup: unpacking ${packages[*]} into out/slurm"
mkdir -p "$out"
scratch=$(mktemp -d "$out/slurm.XXXXXX")
trap 'rm -rf "$scratch"' EXIT
chmod 755 "$scratch"
mkdir "$scratch/partial"
waiting_for_apt apt-get -qq update || fail "cannot reach Debian's packages"
# This also fetches the libraries that the system lacks.
waiting_for_apt apt-get -qq install --download-only --reinstall --no-install-recommends \
  -o "Dir::Cache::archives=$scratch" "${packages[@]}" ||
  fail "cannot download ${packages[*]}"
for package in "$scratch"/*.deb; do
  dpkg-deb --extract "$package" "$scratch/root"
done
mv "$scratch/root" "$out/slurm"

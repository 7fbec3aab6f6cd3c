# shellcheck shell=bash
# Sourced to build Go adapters: GOPATH mode, with Debian's libraries and the kit.

# Usage: use_go ROOT, where ROOT is the root of the checkout.
use_go() {
  local link=$1/out/gopath/src/raftproof/subject
  mkdir -p "${link%/*}"
  # Another process may create the link at the same time.
  ln -sT ../../../../harness/subject/kits/go "$link" 2>/dev/null ||
    [[ -d $link ]]
  unset GOROOT
  export GO111MODULE=off GOFLAGS='' GOTOOLCHAIN=local \
    GOPATH=$1/out/gopath:/usr/share/gocode GOCACHE=$1/out/go_cache
}

# Prints the upstream version of an installed Debian package.
debian_version() {
  dpkg-query -W -f='${source:Upstream-Version}' "$1"
}

# Usage: run_go_tests FOLDER. Runs the tests of one package and counts them.
run_go_tests() {
  local output code=0 passed failed
  output=$(cd "$1" && go test -v -count=1 -timeout=5m 2>&1) || code=$?
  echo "$output"
  passed=$(grep -c '^--- PASS' <<<"$output" || true)
  failed=$(grep -c '^--- FAIL' <<<"$output" || true)
  # A build error or a panic has no line of its own.
  ((code == 0 || failed > 0)) || failed=1
  echo "$passed passed, $failed failed"
  ((passed > 0 && failed == 0))
}

# shellcheck shell=bash disable=SC2034,SC2154
# hashicorp/raft, from Debian. Debian's Go has no virtual clock (synctest), so
# the adapter is built with conda-forge's. See ci/subject for the variables.
setup=--subject=hashicorp
inputs=("$root/harness/subject/kits/go" "$here/../go_env.sh"
  /usr/share/gocode/src/github.com/hashicorp/raft)
command=("$out/adapter")

build() {
  local go=$root/out/go-1.26/bin/go overlay=$root/out/subjects/hashicorp/overlay
  # shellcheck source=harness/subject/adapters/go_env.sh
  . "$here/../go_env.sh"
  use_go "$root"
  python3 "$here/overlay.py" "$("$go" env GOROOT)" "$overlay"
  CGO_ENABLED=0 "$go" build -o "$1/adapter" -overlay "$overlay/overlay.json" \
    -ldflags "-X main.version=$(debian_version golang-github-hashicorp-raft-dev)" \
    ./harness/subject/adapters/hashicorp
}

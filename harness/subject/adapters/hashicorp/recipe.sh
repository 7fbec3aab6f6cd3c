# shellcheck shell=bash disable=SC2034,SC2154
# hashicorp/raft, from Debian. Debian's Go has no virtual clock (synctest), so
# the adapter is built with conda-forge's. See ci/subject for the variables.
setup=--subject=hashicorp
inputs=("$root/harness/subject/kits/go" "$here/../go_env.sh"
  /usr/share/gocode/src/github.com/hashicorp/raft)
command=("$out/adapter")

build() {
  # shellcheck source=harness/subject/adapters/go_env.sh
  . "$here/../go_env.sh"
  use_go "$root"
  "$root/harness/subject/kits/go/build_subject" "$here" -o "$1/adapter" \
    --go "$root/out/go-1.26/bin/go" \
    --ldflags "-X main.version=$(debian_version golang-github-hashicorp-raft-dev)"
}

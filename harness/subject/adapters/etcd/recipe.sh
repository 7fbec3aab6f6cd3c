# shellcheck shell=bash disable=SC2034,SC2154
# etcd's raft package, from Debian. See ci/subject for the variables.
setup=--subject=etcd
inputs=("$root/harness/subject/kits/go" "$here/../go_env.sh"
  /usr/share/gocode/src/go.etcd.io/etcd/raft)
command=("$out/adapter")

build() {
  # shellcheck source=harness/subject/adapters/go_env.sh
  . "$here/../go_env.sh"
  use_go "$root"
  go build -o "$1/adapter" \
    -ldflags "-X main.version=$(debian_version golang-etcd-server-dev)" \
    ./harness/subject/adapters/etcd
}

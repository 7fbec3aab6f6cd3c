# shellcheck shell=bash disable=SC2034,SC2154
kit=$root/harness/subject/kits/c
setup=--subject=libraft
inputs=("$kit" /usr/include/raft.h)
command=("$out/adapter")

build() {
  local version
  version=$(dpkg-query --show --showformat='${source:Upstream-Version}' libraft-dev)
  clang-19 -std=c23 -O2 -Wall -Wextra -Werror -I"$kit" \
    -DLIBRAFT_VERSION="\"$version\"" -o "$1/adapter" "$here/adapter.c" \
    "$kit/raftproof_kit.c" -l:libraft.a
}

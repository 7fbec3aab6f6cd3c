# shellcheck shell=bash disable=SC2034,SC2154
setup=--campaign
inputs=("$root/harness/subject/kits/c" "$root/raft")
command=("$out/adapter")

build() {
  bazel build --noshow_progress //harness/subject/adapters/raftproof:adapter
  cp bazel-bin/harness/subject/adapters/raftproof/adapter "$1/adapter"
}

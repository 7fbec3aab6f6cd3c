# shellcheck shell=bash disable=SC2034,SC2154
# How ci/subject runs the tutorial's Raft, which is the Python kit's example.
command=(python3 "$root/harness/subject/kits/python/tinyraft_adapter.py")

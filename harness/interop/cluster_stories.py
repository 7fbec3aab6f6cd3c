"""Runs clusters of etcd's raftexample and of ours, and of both.

    cluster_stories.py RAFTEXAMPLE KV_SERVER RAFTPROOF FOLDER

The last line is `N passed, N failed`.

raftexample listens on every interface: `run` gives this a network of its own.
"""

import pathlib
import signal
import subprocess
import sys

from harness.interop import mixed_clusters, wire_clusters
from harness.support.loopback import bring_up_loopback

# What it is, its folder, and who yields what was shown; an AssertionError says
# what was not.
STORIES = (
    ("2 raftexample, 1 kv_server", "2-1", mixed_clusters.mixed, (2, 1)),
    ("1 raftexample, 2 kv_server", "1-2", mixed_clusters.mixed, (1, 2)),
    ("shared data directory", "one", mixed_clusters.taken_over, ()),
    ("snapshot from raftexample", "theirs", wire_clusters.theirs_taken, ()),
    ("snapshot from kv_server", "ours", wire_clusters.ours_taken, ()),
    ("peer protocol", "wire", wire_clusters.compared, ()),
)


def run(raftexample, kv_server, raftproof, folder):
    """Runs this file in a network of its own. Returns its exit code."""
    return subprocess.run(
        ("unshare", "--map-root-user", "--net", sys.executable, __file__,
         raftexample, kv_server, raftproof, folder)).returncode


def main():
    raftexample, kv_server, raftproof = sys.argv[1:4]
    folder = pathlib.Path(sys.argv[4])
    bring_up_loopback()
    # Ctrl-C and SIGTERM end the members, too.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    passed = failed = 0
    for name, place, story, sizes in STORIES:
        place = folder / place
        try:
            for shown in story((raftexample, kv_server), place, *sizes):
                passed += 1
                print(f"{name}: {shown}", flush=True)
            mixed_clusters.logs_are_sound(raftproof, place)
            passed += 1
            print(f"{name}: all logs pass `raftproof wal verify`", flush=True)
        except AssertionError as error:
            failed += 1
            print(f"failed: {name}: {error}; the logs are in {place}",
                  flush=True)
    print(f"{passed} passed, {failed} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()

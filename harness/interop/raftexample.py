"""Runs etcd's raftexample, a cluster of one, and kills it with -9.

    raftexample.py PROGRAM FOLDER VALUE ENTRIES

Writes so many values, then VALUE until it can be read, and then more, which
nobody waits for. Its log is FOLDER/raftexample-1 then, its snapshots are in
FOLDER/raftexample-1-snap, and FOLDER/alive has both as they were before it was
killed. Exits with 1, and says why, if VALUE cannot be read. (With a snapshot it
does not serve again after a restart, whoever wrote its log.)

It listens on every interface: `run` gives it a network of its own.
"""

import http.client
import pathlib
import shutil
import signal
import subprocess
import sys
import time

from harness.support.loopback import bring_up_loopback

PACKAGE = "go.etcd.io/etcd/contrib/raftexample"
LOG = "raftexample-1"
KEY = "key"
SNAPSHOT_EVERY = 10_000  # Entries.
PATIENCE = 60  # Seconds.


def run(program, folder, value, entries):
    """Runs this file in a network of its own; returns what is wrong."""
    done = subprocess.run(
        ("unshare", "--map-root-user", "--net", sys.executable, __file__,
         program, folder, value, str(entries)),
        text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return done.stdout.strip() if done.returncode else ""


class Node:
    def __init__(self, program, folder):
        self.output = open(folder / "output", "ab")
        self.process = subprocess.Popen(
            (program, "--id", "1", "--port", "9121",
             "--cluster", "http://127.0.0.1:9021"),
            cwd=folder, stdout=self.output, stderr=subprocess.STDOUT)
        self.connection = http.client.HTTPConnection("127.0.0.1", 9121,
                                                     timeout=PATIENCE)

    def ask(self, method, key, value=None):
        self.connection.request(method, "/" + key, value)
        answer = self.connection.getresponse()
        return answer.read().decode()

    def takes(self, value):
        """Whether the value can be read after a while. One that is written
        before there is a leader is lost: so it is written until then."""
        until = time.monotonic() + PATIENCE
        while time.monotonic() < until and self.process.poll() is None:
            try:
                self.ask("PUT", KEY, value)
                if self.ask("GET", KEY) == value:
                    return True
            except OSError:
                self.connection.close()
            time.sleep(0.05)
        return False

    def kill(self):
        self.process.send_signal(signal.SIGKILL)
        self.process.wait()
        self.connection.close()
        self.output.close()


def live(node, folder, value, entries):
    """Returns what is wrong."""
    if not node.takes("first"):
        return "raftexample elected no leader"
    for i in range(entries):
        node.ask("PUT", f"key{i % 100}", f"value {i}")
    if not node.takes(value):
        return f"raftexample did not store the value {value}"
    alive = folder / "alive"
    shutil.rmtree(alive, ignore_errors=True)
    for name in (LOG, LOG + "-snap"):
        shutil.copytree(folder / name, alive / name)
    for i in range(300):
        node.ask("PUT", f"late{i}", "x" * i)
    return ""


def main():
    program, folder, value, entries = sys.argv[1:]
    bring_up_loopback()
    node = Node(program, pathlib.Path(folder))
    try:
        wrong = live(node, pathlib.Path(folder), value, int(entries))
    finally:
        node.kill()
    sys.exit(wrong or 0)


if __name__ == "__main__":
    main()

"""A base class for tests of kv_server processes."""

import http.client
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest

# It is in the parent folder, which the tests have in PYTHONPATH.
from processes import AWAIT_SECONDS, Cluster  # type: ignore[import]


class ServerCase(unittest.TestCase):
    """The test's arguments are the paths of kv_server and kv."""

    def setUp(self) -> None:
        self.kv_server = os.path.abspath(sys.argv[1])
        self.kv_client = os.path.abspath(sys.argv[2])
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR")))
        self.addCleanup(shutil.rmtree, self.folder)

    def cluster(self, size: int, *flags: str) -> Cluster:
        """Returns a cluster that has committed a write of the key /ready."""
        flags = ("--tick", "50", "--segment-bytes", "1000000", *flags)
        cluster: Cluster = self.enterContext(
            Cluster(self.kv_server, self.folder, size, flags)
        )
        self.assertEqual(cluster.retry("PUT", "/ready", b"")[0], 204)
        return cluster

    def kv(self, *arguments: str | bytes) -> subprocess.CompletedProcess[bytes]:
        return subprocess.run(
            [self.kv_client, *arguments],
            capture_output=True,
            timeout=AWAIT_SECONDS,
            check=False,
        )

    def refusal_at_start(self, *flags: str) -> str:
        """Returns the last line of a server that must exit with code 2."""
        ended = subprocess.run(
            [self.kv_server, "--data", self.folder / "refused", *flags],
            capture_output=True,
            text=True,
            timeout=AWAIT_SECONDS,
            check=False,
        )
        self.assertEqual(ended.returncode, 2, ended.stderr)
        return ended.stderr.splitlines()[-1]


def exchange(
    stream: socket.socket, request: bytes
) -> tuple[int, http.client.HTTPMessage, bytes]:
    """Sends any bytes, and returns the response's status, headers and body."""
    stream.sendall(request)
    response = http.client.HTTPResponse(stream, method=request.split()[0].decode())
    response.begin()
    return response.status, response.headers, response.read()


def main() -> None:
    unittest.main(argv=sys.argv[:1] + sys.argv[3:])

"""A private network, so that the stored addresses of a fixture are free."""

import os
import socket
import sys

from harness.support.loopback import bring_up_loopback

MARKER = "RAFTPROOF_COMPAT_NAMESPACE"


def enter() -> None:
    """Restarts this program with only loopback and the host name `localhost`.

    Returns in the restarted program.
    """
    if MARKER not in os.environ:
        os.execvpe("unshare", ["unshare", "--map-root-user", "--net", "--uts",
                               sys.executable, *sys.orig_argv[1:]],
                   {**os.environ, MARKER: "1"})
    bring_up_loopback()
    socket.sethostname("localhost")

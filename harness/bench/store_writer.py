"""A client that fills a kv_server quickly."""

import collections
import socket


class Writer:
    """Puts the keys 0 to `keys` - 1 in a cycle, one on each connection at a time."""

    def __init__(self, port: int, keys: int, value_bytes: int, connections: int):
        self.keys = keys
        self.puts = 0
        self.statuses: collections.Counter[int] = collections.Counter()
        self.tail = b" HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s" % (
            value_bytes,
            b"v" * value_bytes,
        )
        self.sockets = [
            socket.create_connection(("127.0.0.1", port), timeout=120)
            for _ in range(connections)
        ]

    def round(self) -> None:
        for connection in self.sockets:
            connection.sendall(b"PUT /%08d%s" % (self.puts % self.keys, self.tail))
            self.puts += 1
        for connection in self.sockets:
            response = connection.recv(4096)
            # A 204 ends with its head, and a refusal with its one line of text.
            while not response.endswith(b"\n"):
                more = connection.recv(4096)
                require(bool(more), "the server closed a connection")
                response += more
            self.statuses[int(response[9:12])] += 1

    def close(self) -> None:
        for connection in self.sockets:
            connection.close()


def require(holds: bool, failure: str) -> None:
    if not holds:
        raise AssertionError(failure)

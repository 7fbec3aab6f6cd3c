"""What members of a cluster say to each other, recorded by a proxy on loopback
between every two of them."""

import socket
import threading
import time


class Recorder:

    def __init__(self):
        self.connections = []

    def listen(self, source, target, port, reserved=()):
        """Returns the port at which `source` reaches `target`, who listens at
        `port`. It is not in `reserved`, the ports that members have yet to bind."""
        door = socket.create_server(("127.0.0.1", 0))
        if door.getsockname()[1] in reserved:
            with door:
                return self.listen(source, target, port, reserved)
        threading.Thread(target=self.serve, args=(door, source, target, port),
                         daemon=True).start()
        return door.getsockname()[1]

    def serve(self, door, source, target, port):
        while True:
            dialled, _ = door.accept()
            try:
                called = socket.create_connection(("127.0.0.1", port))
            except OSError:
                dialled.close()
                continue
            connection = Connection(source, target)
            self.connections.append(connection)
            for ends, said in (((dialled, called), connection.asked),
                               ((called, dialled), connection.answered)):
                threading.Thread(target=pass_on, args=(*ends, said),
                                 daemon=True).start()


class Connection:
    """Who has dialled whom, and what both said: pieces, each with its time."""

    def __init__(self, source, target):
        self.source = source
        self.target = target
        self.asked = []
        self.answered = []


def pass_on(speaker, hearer, said):
    try:
        while data := speaker.recv(1 << 16):
            said.append((time.monotonic(), data))
            hearer.sendall(data)
    except OSError:
        pass
    for end in speaker, hearer:
        try:
            end.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass

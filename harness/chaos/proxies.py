"""Proxies on loopback between the members of a cluster, which cut and reset
what goes from one to another.

A member is reached through one proxy by all others. Who dials says who it is
in the first request, as the field's peer protocol has it (X-Server-From).
"""

import asyncio
import collections
import re
import threading

from harness.chaos.proxied import Half

HEAD_BYTES_MAX = 65536
SENDER = re.compile(rb"\r\nx-server-from: *(\w+)\r\n", re.IGNORECASE)


class Link:
    """What happens to bytes on their way from one member to another."""

    def __init__(self):
        self.cut = False


class Dialled(Half):
    """The side of who dials. Once it has said who it is, the member is
    called."""

    def __init__(self, proxies, target, port):
        super().__init__()
        self.proxies = proxies
        self.target = target
        self.port = port
        self.head = b""

    def data_received(self, data):
        if self.head is not None:
            self.head += data
            if b"\r\n\r\n" not in self.head:
                if len(self.head) > HEAD_BYTES_MAX:
                    self.transport.abort()
                return
            data, self.head = self.head, None
            head = data.partition(b"\r\n\r\n")[0] + b"\r\n"
            sender = SENDER.search(head)
            source = sender and self.proxies.names.get(sender[1].decode())
            asyncio.get_running_loop().create_task(self.dial(source))
        super().data_received(data)

    async def dial(self, source):
        links, open_ = self.proxies.links, self.proxies.open
        try:
            _, called = await asyncio.get_running_loop().create_connection(
                Half, "127.0.0.1", self.port)
        except OSError:
            self.transport.abort()
            return
        open_[self] = {source, self.target}
        called.join(self, links[self.target, source])
        self.join(called, links[source, self.target])

    def connection_lost(self, error):
        self.proxies.open.pop(self, None)
        super().connection_lost(error)


class Proxies(threading.Thread):
    """All proxies of a cluster, in a thread of their own. A Link is changed by
    whoever wants to, at any time."""

    def __init__(self):
        super().__init__(daemon=True)
        self.links = collections.defaultdict(Link)  # (from, to)
        self.names = {}  # Members, by what they call themselves.
        self.open = {}   # The connections, each with the members at its ends.
        self.servers = []
        self.loop = asyncio.new_event_loop()
        self.start()

    def run(self):
        asyncio.set_event_loop(self.loop)
        self.loop.run_forever()
        for server in self.servers:
            server.close()
        for half in list(self.open):
            half.reset()
        # Once more around, so that they hear of it.
        self.loop.run_until_complete(asyncio.sleep(0))
        self.loop.close()

    def add(self, member, port, target_port):
        """Whoever dials `port` reaches `target_port`, where `member` is."""
        self.names[f"{member:x}"] = member
        serving = self.loop.create_server(
            lambda: Dialled(self, member, target_port), "127.0.0.1", port)
        self.servers.append(
            asyncio.run_coroutine_threadsafe(serving, self.loop).result())

    def reset(self, member):
        """Breaks all connections with `member` that are open."""
        def in_loop():
            for half, ends in list(self.open.items()):
                if member in ends:
                    half.reset()
        self.loop.call_soon_threadsafe(in_loop)

    def close(self):
        self.loop.call_soon_threadsafe(self.loop.stop)
        self.join()

"""One direction of a connection that goes through a proxy."""

import asyncio
import collections
import socket
import struct

HELD_BYTES_MAX = 4 << 20  # What may wait on a connection that is cut.
LOOK_SECONDS = 0.01       # How often it is looked at what may go on.


class Half(asyncio.Protocol):
    """Passes on what one side says to the other, as a Link (proxies.py) lets
    it."""

    def __init__(self):
        self.transport = None
        self.other = None
        self.link = None
        self.held = collections.deque()
        self.held_bytes = 0
        self.ended = False  # Nothing more comes.
        self.waits = False  # It will be looked at again.

    def join(self, other, link):
        """From now on it is known where all goes."""
        self.other, self.link = other, link
        self.pass_on()

    def connection_made(self, transport):
        self.transport = transport

    def data_received(self, data):
        self.held.append(data)
        self.held_bytes += len(data)
        if self.held_bytes > HELD_BYTES_MAX:
            self.transport.pause_reading()
        if not self.waits:
            self.pass_on()

    def pass_on(self):
        """Sends what may go now, and looks again later if more is left."""
        self.waits = False
        if not self.other:
            return
        loop = asyncio.get_running_loop()
        if self.other.transport.is_closing():
            self.held.clear()
        while self.held and not self.link.cut:
            data = self.held.popleft()
            self.held_bytes -= len(data)
            self.other.transport.write(data)
        if self.held:
            self.waits = True
            loop.call_later(LOOK_SECONDS, self.pass_on)
        elif self.ended:
            self.other.transport.close()
        elif self.held_bytes <= HELD_BYTES_MAX:
            self.transport.resume_reading()

    def connection_lost(self, _):
        """The end comes behind all that was said before it."""
        self.ended = True
        if not self.waits:
            self.pass_on()

    def reset(self):
        """Both sides hear of an error, not of an end."""
        for half in (self, self.other):
            half.held.clear()
            if half.transport.is_closing():
                continue
            half.transport.get_extra_info("socket").setsockopt(
                socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            half.transport.abort()

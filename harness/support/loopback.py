"""The loopback interface of a new network namespace."""

import fcntl
import socket
import struct


def bring_up_loopback():
    up = 1
    with socket.socket() as any_socket:
        fcntl.ioctl(any_socket, 0x8914,  # SIOCSIFFLAGS
                    struct.pack("16sh14x", b"lo", up))

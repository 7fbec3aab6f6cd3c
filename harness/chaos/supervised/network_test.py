#!/usr/bin/env python3
"""Compares the supervisor's TCP and UDP with those of Linux."""

from harness.chaos.supervised import testing
from harness.chaos.supervised.linux_case import LinuxCase

SOCKETS = """
from socket import *
HERE = "127.0.0.1", 7000
def pair():
    with create_server(HERE) as listener:
        return create_connection(HERE), listener.accept()[0]
def events(one, wanted=select.POLLIN):
    poller = select.poll()
    poller.register(one, wanted)
    return poller.poll()[0][1]
def udp(address=None):
    one = socket(type=SOCK_DGRAM)
    if address:
        one.bind(address)
    return one
def keep_alive(one):
    one.setsockopt(SOL_SOCKET, SO_KEEPALIVE, 1)
    for option, value in (TCP_KEEPIDLE, 1), (TCP_KEEPINTVL, 1), (TCP_KEEPCNT, 2):
        one.setsockopt(IPPROTO_TCP, option, value)
"""
# Node 2 takes connections. On Linux, TCP_REPAIR lets a socket close without a word.
PEER = SOCKETS + """
listener, held = create_server(("10.0.0.2", 7000)), []
while True:
    held.append(listener.accept())
"""
TO_PEER = SOCKETS + """
if NATIVE:
    one, other = pair()
    other.setsockopt(IPPROTO_TCP, 19, 1)
    other.close()
else:
    time.sleep(1)
    one = create_connection(("10.0.0.2", 7000))
    time.sleep(3)
"""
POWER_CUT = (2, "kill 2"), (2, "lose 2 power")
PARTITION = (2, "link 1 2 1 0"), (2, "link 2 1 1 0")


class NetworkTest(LinuxCase):
    def compare(self, script):
        self.same_as_linux(SOCKETS + script)

    def test_reads_and_inherited_options(self):
        self.compare("""
listener = create_server(HERE)
listener.setsockopt(SOL_SOCKET, SO_RCVTIMEO, struct.pack("ll", 0, 60_000))
listener.setsockopt(IPPROTO_TCP, TCP_NODELAY, 1)
one = create_connection(HERE)
other = listener.accept()[0]
show(os.read, one.fileno(), 0)
show(os.read, os.pipe()[0], 0)
lasts(0.06, os.read, other.fileno(), 1)
show(other.getsockopt, IPPROTO_TCP, TCP_NODELAY)
for option in SO_TYPE, SO_DOMAIN, SO_PROTOCOL, SO_KEEPALIVE, SO_REUSEADDR, SO_ERROR, SO_ACCEPTCONN:
    show(other.getsockopt, SOL_SOCKET, option)
other.send(b"abc")
show(one.recv, 1, MSG_PEEK)
show(one.recvfrom, 1)
thread = blocked(one.recv, 4, MSG_WAITALL)
other.send(b"def")
thread.join()
other.shutdown(SHUT_WR)
show(one.recv, 9, MSG_WAITALL)
show(one.send, b"still open")
show(socket().recv, 1)
show(socket().getpeername)
""")

    def test_a_close_resets_after_linger_or_unread_data(self):
        self.compare("""
for case in "plain", "linger", "unread":
    one, other = pair()
    if case == "linger":
        other.setsockopt(SOL_SOCKET, SO_LINGER, struct.pack("ii", 1, 0))
    if case == "unread":
        one.send(b"unread")
        events(other)
    other.send(b"last")
    events(one)
    other.close()
    print(events(one, select.POLLRDHUP))
    for _ in range(3):
        show(one.recv, 9)
    show(one.send, b"x")
    events(one, 0)
    show(one.send, b"x")
    show(one.getpeername)
""")

    def test_binding(self):
        self.compare("""
def bound(address, option=SO_KEEPALIVE):
    one = socket()
    one.setsockopt(SOL_SOCKET, option, 1)
    show(one.bind, address)
    return one
for option in SO_KEEPALIVE, SO_REUSEADDR, SO_REUSEPORT:
    with bound(HERE, option) as first:
        bound(("", 7000), option), bound(("127.0.0.2", 7000), option)
        first.listen()
        bound(HERE, option), bound(HERE)
        show(first.bind, ("127.0.0.1", 7001))
bound(("192.0.2.1", 7000))
listeners = [create_server(HERE, reuse_port=True) for _ in range(2)]
clients = [create_connection(HERE) for _ in range(40)]
print([bool(events(listener)) for listener in listeners])
unbound = socket()
unbound.listen()
client = create_connection(("127.0.0.3", unbound.getsockname()[1]))
print(unbound.accept()[0].getsockname()[0], client.getsockname()[0], client.getpeername()[0])
""")

    def test_connecting(self):
        self.compare("""
one = socket()
show(one.connect, HERE)
show(socket().connect, ("192.0.2.1", 7000))
eager = socket(type=SOCK_STREAM | SOCK_NONBLOCK)
show(eager.connect, HERE)
print(events(eager, select.POLLOUT))
show(eager.getsockopt, SOL_SOCKET, SO_ERROR)
show(eager.getsockopt, SOL_SOCKET, SO_ERROR)
show(eager.connect, HERE)
listener = create_server(HERE)
for _ in range(2):
    show(one.connect, HERE)
show(eager.connect, HERE)
print(events(eager, select.POLLOUT), eager.get_inheritable())
for _ in range(2):
    show(eager.connect, HERE)
one.send(b"first")
show(listener.accept()[0].recv, 9)
""")

    def test_datagrams(self):
        self.compare("""
server, client = udp(HERE), udp()
show(udp, HERE)
show(client.send, b"nowhere")
show(client.sendto, bytes(70_000), HERE)
show(server.recv, 9, MSG_DONTWAIT)
for message in b"", b"second", b"too long", *[b"many"] * 30:
    client.sendto(message, HERE)
show(server.recv, 9)
show(server.recv, 3, MSG_PEEK)
data, source = server.recvfrom(9)
print(data, source == ("127.0.0.1", client.getsockname()[1]), server.recvmsg(3)[:3])
print(all(os.read(server.fileno(), 9) == b"many" for _ in range(30)))
print(select.select([server], [server], [], 0)[0])
thread = blocked(client.recv, 9)
server.sendmsg([b"re", b"ply"], [], 0, source)
thread.join()
client.connect(HERE)
server.close()
show(client.send, b"closed")
show(client.recv, 9)
show(client.recv, 9, MSG_DONTWAIT)
print(client.getsockname()[0], client.getpeername())
""")

    def test_batches_of_datagrams(self):
        self.compare("""
server, client = udp(HERE), udp()
client.connect(HERE)
texts = [ctypes.create_string_buffer(text, 4) for text in (b"one", b"two")]
vectors = [(ctypes.c_long * 2)(ctypes.addressof(text), 3) for text in texts]
headers = (ctypes.c_long * 16)(
    *(word for vector in vectors for word in (0, 0, ctypes.addressof(vector), 1, 0, 0, 0, 0))
)
print(syscall(307, client.fileno(), headers, 2, 0), headers[7], headers[15])
texts[0].value = texts[1].value = b"---"
print(syscall(299, server.fileno(), headers, 2, 0, 0), [text.value for text in texts])
""")

    def test_a_peer_that_lost_power_is_silent_until_it_resets(self):
        silence = "print(select.select([one], [], [], 0.05)[0])\n"
        for provoke in "show(one.send, b'x')", "keep_alive(one)":
            script = f"{TO_PEER}{silence}{provoke}\nshow(one.recv, 1)"
            self.assertEqual(
                self.supervised(script, peer=PEER, commands=(*POWER_CUT, (3, "start"))),
                self.natively(script),
            )

    def test_a_kill_closes_the_connection(self):
        script = TO_PEER + "lasts(0, one.recv, 1)"
        self.assertEqual(self.supervised(script, peer=PEER, commands=[(2, "kill 2")]), "b''\n")

    def test_silence_ends_in_a_timeout(self):
        for script in (
            "keep_alive(one); lasts(2, one.recv, 1)",
            "one.send(b'x'); lasts(925, one.recv, 1)",
            "one.setsockopt(IPPROTO_TCP, TCP_USER_TIMEOUT, 500); one.send(b'x')\n"
            "lasts(0.5, one.recv, 1)",
            "lasts(127, socket().connect, ('10.0.0.2', 7000))",
        ):
            for commands in POWER_CUT, PARTITION:
                output = self.supervised(TO_PEER + script, peer=PEER, commands=commands)
                self.assertEqual(output, "ETIMEDOUT\n")

    def test_keepalive_spares_a_peer_that_answers(self):
        script = TO_PEER + "keep_alive(one); print(select.select([one], [], [], 99)[0])"
        healed = (4.5, "link 1 2 0 0"), (4.5, "link 2 1 0 0")
        self.assertEqual(self.supervised(script, peer=PEER, commands=PARTITION + healed), "[]\n")

    def test_each_node_has_its_own_address_and_ports(self):
        serve = SOCKETS + """
def serve(listener):
    while True:
        client, source = listener.accept()
        client.send(f"{os.getcwd()[-1]} {source[0]}".encode())
for address in ("", 7000), (f"127.0.0.{os.getcwd()[-1]}", 7001):
    threading.Thread(target=serve, args=[create_server(address)], daemon=True).start()
"""
        script = serve + """
time.sleep(1)
for address in "10.0.0.1", "10.0.0.2", "127.0.0.1", "127.0.0.2":
    show(create_connection((address, 7000)).recv, 99)
show(create_connection(("127.0.0.2", 7001)).recv, 99)
show(create_connection, ("10.0.0.2", 7001))
show(create_server, ("10.0.0.2", 7002))
"""
        self.assertEqual(
            self.supervised(script, peer=serve + "time.sleep(9)").splitlines(),
            [
                *("b'1 10.0.0.1'", "b'2 10.0.0.1'", "b'1 127.0.0.1'"),
                *("b'2 127.0.0.1'", "b'2 127.0.0.1'", "ECONNREFUSED", "EADDRNOTAVAIL"),
            ],
        )

    def test_a_partition_drops_datagrams_and_a_delay_reorders_them(self):
        script = SOCKETS + """
server = udp(("", 7000))
for _ in range(3):
    print(*server.recv(1))
"""
        peer = SOCKETS + """
for second in range(1, 5):
    time.sleep(1)
    udp().sendto(bytes([second]), ("10.0.0.1", 7000))
"""
        links = (1.5, "link 2 1 1 0"), (2.5, f"link 2 1 0 {2 * 10**9}"), (3.5, "link 2 1 0 0")
        self.assertEqual(self.supervised(script, peer=peer, commands=links), "1\n4\n3\n")

    def test_a_unix_socket_wakes_another_machine(self):
        script = SOCKETS + """
listener = create_server("/run/data/socket", family=AF_UNIX)
show(listener.accept()[0].recv, 9)
"""
        peer = SOCKETS + """
time.sleep(1)
one = socket(AF_UNIX)
one.connect("/run/data/socket")
time.sleep(1)
one.send(b"awake")
signal.pause()
"""
        self.assertEqual(self.supervised(script, peer=peer), "b'awake'\n")


if __name__ == "__main__":
    testing.main()

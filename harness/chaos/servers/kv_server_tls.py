"""Raftproof's key-value server with TLS, through its client `kv`. It needs openssl."""

import contextlib
from typing import Any

ELECTION_TIMEOUT = 1
EXCLUDED_FAULTS = ["clock"]  # A clock that jumps back makes a new certificate invalid.
TLS = "--tls-cert {0}/cert.pem --tls-key {0}/key.pem --tls-ca {0}/ca.pem"
NEW = "openssl req -x509 -nodes"
MEMBER = "-CA ca.pem -CAkey ca.key -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE"


def setup(nodes: tuple[int, ...]) -> str:
    return f"""
        {NEW} -newkey ed25519 -subj /CN=ca -out ca.pem -keyout ca.key -addext keyUsage=keyCertSign
        {NEW} -newkey ed25519 -subj /CN=member -out cert.pem -keyout key.pem {MEMBER}
    """


def command(node: int, nodes: tuple[int, ...]) -> str:
    cluster = ",".join(f"https://127.0.0.1:{8000 + peer}" for peer in nodes)
    return (
        f"kv_server --id {node} --cluster {cluster} --port {7000 + node} "
        "--data . --quota-bytes 1000000000 "
        f"--snapshot-every 40 --segment-bytes 16384 {TLS.format('..')}"
    )


def kv(node: int, words: str) -> str:
    server = f"https://127.0.0.1:{7000 + node}"
    return f"kv --servers {server} --timeout 2000 {TLS.format('.')} {words}"


async def write(client: Any, node: int, key: str, value: str) -> bool:
    done = await client.run(kv(node, f"put {key} {value}"))
    if done.returncode not in (0, 1):
        raise OSError(done.stderr.decode())
    return done.returncode == 0


async def read(client: Any, node: int, key: str) -> bytes | None:
    done = await client.run(kv(node, f"get {key}"))
    if done.returncode and b"key not found" not in done.stderr:
        raise OSError(done.stderr.decode())
    return None if done.returncode else done.stdout.strip()


# The rest is optional: the operator's action.


async def renew(client: Any, node: int, nodes: tuple[int, ...]) -> None:
    """The members' certificate is replaced, and the node must present the new one."""
    name = f"member{client.random.getrandbits(32)}"
    script = f"{NEW} -subj /CN={name} -key key.pem -out new.pem {MEMBER}; sync new.pem; mv new.pem cert.pem; sync ."
    (await client.run(["sh", "-ec", script])).check_returncode()
    for port in 7000 + node, 8000 + node:
        words = f"openssl s_client -connect 127.0.0.1:{port} -cert cert.pem -key key.pem"
        while True:
            with contextlib.suppress(TimeoutError):
                if name.encode() in (await client.run(words)).stdout:
                    break
            await client.sleep(1)


ACTIONS = [renew]

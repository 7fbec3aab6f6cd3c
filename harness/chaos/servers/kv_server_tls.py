"""Raftproof's key-value server with TLS, through its client `kv`. It needs openssl."""

from typing import Any

ELECTION_TIMEOUT = 1
TLS = "--tls-cert {0}/cert.pem --tls-key {0}/key.pem --tls-ca {0}/ca.pem"


def setup(nodes: tuple[int, ...]) -> str:
    new = "openssl req -x509 -nodes -newkey ed25519"
    return f"""
        {new} -subj /CN=ca -out ca.pem -keyout ca.key -addext keyUsage=keyCertSign
        {new} -subj /CN=member -out cert.pem -keyout key.pem -CA ca.pem -CAkey ca.key \
            -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE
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

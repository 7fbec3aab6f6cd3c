"""Certificates for a cluster that uses TLS, and their renewal."""

import pathlib
import socket
import ssl
import subprocess

NEW_KEY = ("-nodes", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256")
CLIENT = 0  # The clients' certificate is issued as that of this member.


class Authority:
    """Issues certificates for 127.0.0.1, in `directory`."""

    def __init__(self, directory: pathlib.Path):
        self.directory = directory
        directory.mkdir()
        self.certificate = directory / "ca.pem"
        self.key = directory / "ca.key"
        self.newest: dict[int, bytes] = {}  # Of each member, as DER.
        self.request(
            "ca", self.certificate, self.key, "-addext", "keyUsage=keyCertSign"
        )
        self.issue(CLIENT)
        self.context = ssl.create_default_context(cafile=self.certificate)
        self.context.load_cert_chain(*self.files(CLIENT))

    @staticmethod
    def request(
        name: str, certificate: pathlib.Path, key: pathlib.Path, *more: str
    ) -> None:
        command = ("openssl", "req", "-x509", "-days", "30", *NEW_KEY, *more)
        subprocess.run(
            (*command, "-subj", f"/CN={name}", "-out", certificate, "-keyout", key),
            check=True,
            capture_output=True,
        )

    def files(self, member: int) -> tuple[pathlib.Path, pathlib.Path]:
        return self.directory / f"{member}.pem", self.directory / f"{member}.key"

    def issue(self, member: int) -> None:
        """Overwrites the files in place, so for a moment they do not match."""
        certificate, key = self.files(member)
        self.request(
            f"member {member}",
            certificate,
            key,
            *("-CA", str(self.certificate), "-CAkey", str(self.key)),
            *("-addext", "subjectAltName=IP:127.0.0.1"),
            *("-addext", "basicConstraints=CA:FALSE"),
        )
        self.newest[member] = ssl.PEM_cert_to_DER_cert(certificate.read_text())

    def flags(self, member: int) -> tuple[str, ...]:
        if member not in self.newest:
            self.issue(member)
        certificate, key = self.files(member)
        return (
            *("--tls-cert", str(certificate), "--tls-key", str(key)),
            *("--tls-ca", str(self.certificate)),
        )

    def is_newest_at(self, member: int, port: int) -> bool:
        """True if the server at `port` presents the member's newest certificate."""
        try:
            with (
                socket.create_connection(("127.0.0.1", port), timeout=3) as plain,
                self.context.wrap_socket(plain, server_hostname="127.0.0.1") as tls,
            ):
                return tls.getpeercert(binary_form=True) == self.newest[member]
        except OSError:
            return False

#!/usr/bin/env python3
"""A cluster whose members and clients show certificates: who has none of its
authority gets nothing.

    certificates_test.py KV_SERVER
"""

import http.client
import os
import pathlib
import shutil
import ssl
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.insert(0, str(pathlib.Path("raft/example/kv_server").resolve()))
from processes import Cluster, await_that  # noqa: E402

KV_SERVER = None
QUICK = ("--tick", "50", "--timeout", "3000")


class Authority:
    """Signs certificates, below a directory."""

    def __init__(self, directory):
        self.directory = pathlib.Path(directory)
        self.directory.mkdir()
        self.certificate = self.directory / "authority.pem"
        self.key = self.directory / "authority.key"
        self.make("req", "-x509", "-days", "1", "-nodes", "-subj", "/CN=a",
                  "-addext", "keyUsage=keyCertSign",  # Python 3.13 requires it.
                  "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                  "-keyout", self.key, "-out", self.certificate)

    @staticmethod
    def make(*arguments):
        subprocess.run(["openssl", *arguments], check=True,
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def sign(self, name, days=1):
        """A certificate for this machine, and its key. Negative days: it was
        good until then."""
        certificate, key = (self.directory / f"{name}.{end}"
                            for end in ("pem", "key"))
        wish = self.directory / f"{name}.wish"
        self.make("req", "-nodes", "-subj", f"/CN={name}", "-newkey", "ec",
                  "-pkeyopt", "ec_paramgen_curve:P-256", "-keyout", key,
                  "-addext", "subjectAltName=IP:127.0.0.1", "-out", wish)
        validity = ["-days", str(days)]
        # Later versions of OpenSSL refuse negative days, and take dates.
        if days < 0 and b"-not_after" in subprocess.check_output(
                ["openssl", "x509", "-help"], stderr=subprocess.STDOUT):
            validity = ["-not_before", "20200101000000Z",
                        "-not_after", "20200102000000Z"]
        self.make("x509", "-req", "-in", wish, "-copy_extensions", "copy",
                  "-CA", self.certificate, "-CAkey", self.key, *validity,
                  "-out", certificate)
        return certificate, key


class SecureCluster(Cluster):
    """Members have a certificate of `authority`, but for those in `others`; who
    asks shows `shown`."""

    def __init__(self, directory, size, authority):
        super().__init__(KV_SERVER, directory, size, QUICK)
        self.authority = authority
        self.peers = {member: address.replace("http:", "https:")
                      for member, address in self.peers.items()}
        self.others = {}
        self.believed = {}  # Where that is not the authority alone.
        self.shown = authority.sign("client")

    def start(self, member, *flags):
        certificate, key = (self.others.get(member) or
                            self.authority.sign(f"member-{member}"))
        believed = self.believed.get(member, self.authority.certificate)
        super().start(member, "--tls-cert", certificate, "--tls-key", key,
                      "--tls-ca", believed, *flags)

    def connection(self, port, patience):
        context = ssl.create_default_context(
            cafile=self.authority.certificate)
        if self.shown:
            context.load_cert_chain(*self.shown)
        return http.client.HTTPSConnection("127.0.0.1", port, timeout=patience,
                                           context=context)


class CertificatesTest(unittest.TestCase):

    def setUp(self):
        self.scratch = pathlib.Path(
            tempfile.mkdtemp(dir=os.environ.get("TEST_TMPDIR")))
        self.addCleanup(shutil.rmtree, self.scratch, ignore_errors=True)
        self.authority = Authority(self.scratch / "ours")
        self.stranger = Authority(self.scratch / "theirs")

    def assert_works(self, cluster, value):
        self.assertEqual(cluster.retry("PUT", "/a", value)[0], 204)

    def test_clients_show_a_certificate_or_get_nothing(self):
        with SecureCluster(self.scratch, 1, self.authority) as cluster:
            self.assert_works(cluster, b"1")
            ours = cluster.shown
            for shown in (None, self.stranger.sign("client"),
                          self.authority.sign("expired", days=-1)):
                cluster.shown = shown
                self.assertIsNone(cluster.ask(1, "GET", "/a"))
            plain = http.client.HTTPConnection("127.0.0.1", cluster.ports[1],
                                               timeout=20)
            self.addCleanup(plain.close)
            with self.assertRaises((OSError, http.client.HTTPException)):
                plain.request("GET", "/a")
                plain.getresponse()
            cluster.shown = ours
            self.assertEqual(cluster.ask(1, "GET", "/a")[2], b"1")

    def test_who_would_be_refused_by_all_does_not_start(self):
        cluster = SecureCluster(self.scratch, 1, self.authority)
        self.addCleanup(cluster.__exit__)
        other_kind = self.scratch / "ed25519.key"
        Authority.make("genpkey", "-algorithm", "ed25519", "-out", other_kind)
        for files, why in (
                (self.authority.sign("old", days=-1), "has expired"),
                (self.stranger.sign("one"),
                 "fails verification against --tls-ca"),
                ((cluster.shown[0], other_kind),
                 "does not match the certificate")):
            cluster.others[1] = files
            cluster.start(1)
            self.assertEqual(cluster.processes[1].wait(60), 2)
            self.assertIn(why, cluster.log(1).read_text().splitlines()[-1])

    def test_members_without_one_take_no_part(self):
        cluster = SecureCluster(self.scratch, 3, self.authority)
        self.addCleanup(cluster.__exit__)
        cluster.others[3] = self.stranger.sign("member-3")
        cluster.believed[3] = self.scratch / "both.pem"
        cluster.believed[3].write_text(self.authority.certificate.read_text() +
                                       self.stranger.certificate.read_text())
        for member in cluster.ports:
            cluster.start(member)
        self.assert_works(cluster, b"1")  # Two of three are enough.
        # What its own clients believe of it does not matter here.
        cluster.kill(1)
        await_that("one of two that can talk is alone",
                   lambda: cluster.status(2).get("leader") == 0)
        time.sleep(1)  # Some elections, in which 3 has no vote.
        self.assertEqual(cluster.ask(2, "GET", "/a")[0], 503)
        cluster.kill(3)
        del cluster.others[3]
        cluster.start(3)
        self.assertEqual(cluster.retry("GET", "/a", members=[3])[2], b"1")


if __name__ == "__main__":
    KV_SERVER = os.path.abspath(sys.argv[1])
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])

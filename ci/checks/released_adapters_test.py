"""Follows docs/released-rafts.md with the installed adapters, on the libraries of
Debian 12 and Debian 13. It also checks the table of docs/bugs-found.md.

Debian's packages stand in for checkouts. It runs as `ci/nightly --only adapters`.
"""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from ci.checks.toolchains import scratch
from ci.checks.toolchains.scratch import call
from ci.packaging import layout
from harness.campaign.build import built
from harness.support.paths import ROOT

ADAPTERS = ROOT / "harness/subject/adapters"
PAGE = (ROOT / "docs/released-rafts.md").read_text()
HEADINGS = {"etcd": "etcd/raft", "hashicorp": "hashicorp/raft", "libraft": "libraft",
            "pysyncobj": "PySyncObj"}
GO_FOLDERS = {"etcd": "go.etcd.io/etcd/raft", "hashicorp": "github.com/hashicorp/raft"}
NEWER = ("golang-etcd-server-dev", "golang-github-hashicorp-raft-dev", "libraft-dev",
         "python3-pysyncobj", "golang-github-armon-go-metrics-dev",
         "golang-github-hashicorp-go-hclog-dev", "golang-github-hashicorp-go-msgpack-dev")


def unpack_debian_13(folder, packages=NEWER):
    """Uses package lists of its own, from the system's mirror."""
    mirror = call(folder, "apt-get", "indextargets", "--format", "$(REPO_URI)",
                  "Origin: Debian", "Codename: bookworm").split()[0]
    scratch.write(folder, {"lists/partial/.keep": "", "sources.list": (
        f"deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] {mirror} trixie main\n")})
    apt = ("apt-get", f"-oDir::Etc::SourceList={folder}/sources.list", "-oDir::Etc::SourceParts=-",
           f"-oDir::State::Lists={folder}/lists", f"-oDir::Cache={folder}",
           "-oDir::State::status=/dev/null")
    call(folder, *apt, "update")
    call(folder, *apt, "download", *packages)
    for package in folder.glob("*.deb"):
        call(folder, "dpkg-deb", "--extract", package, ".")
    return folder / "usr"


def claims(name):
    """Whether each reproduction works on Debian 13, as docs/bugs-found.md says."""
    rows = re.findall(rf"(?m)^\| {HEADINGS[name]} \|.*\| `(\S+)` \| (Yes|No)\b.*\|$",
                      (ROOT / "docs/bugs-found.md").read_text())
    return {reproduction: answer == "Yes" for reproduction, answer in rows}


class ReleasedAdapters(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        for name in HEADINGS:
            call(ROOT, "ci/setup", f"--subject={name}")
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        layout.install_runtime(cls.folder / layout.SHARE)
        layout.copy(built("--config=opt", "//harness:raftproof")[0],
                    cls.folder / "bin/raftproof", 0o755)
        cls.debian_13 = unpack_debian_13(cls.folder)

    def check_out(self, name, usr):
        """Copies the library from its package, as a checkout would have it."""
        top = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        self.checkout = top
        if name in GO_FOLDERS:
            self.checkout = shutil.copytree(usr / "share/gocode/src" / GO_FOLDERS[name],
                                            top / "src" / GO_FOLDERS[name])
        elif name == "libraft":
            shutil.copytree(usr / "include/raft", top / "include/raft")
            shutil.copy(usr / "include/raft.h", top / "include")
            layout.copy(next(usr.glob("lib/*/libraft.a")), top / ".libs/libraft.a")
        else:
            shutil.copytree(usr / "lib/python3/dist-packages/pysyncobj", top / "pysyncobj")
        self.environment = os.environ | {
            "share": str(self.folder / layout.SHARE), "PYTHONPATH": str(top),
            "PATH": f"{self.folder}/bin:{ROOT}/out/go-1.26/bin:{os.environ['PATH']}",
            "GO111MODULE": "off", "GOPATH": f"{top}:{usr}/share/gocode:/usr/share/gocode",
            "GOCACHE": str(ROOT / "out/go_cache"), "CGO_ENABLED": "0"}

    def shell(self, script):
        return subprocess.run(("sh", "-e", "-c", script), cwd=self.checkout, env=self.environment,
                              text=True, check=False, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT)

    def follow_page(self, name, usr):
        """Returns the value of --subject."""
        self.check_out(name, usr)
        script = re.search(rf"(?s)\n## {HEADINGS[name]}\n.*?```sh manual\n(.*?)```", PAGE)[1]
        done = self.shell(script)
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertTrue(list(self.checkout.glob("found/*.min.story.txt")), done.stdout)
        subject = re.search("--subject (.*) --until", script)[1]
        done = self.shell(f"raftproof check-subject {subject}")
        self.assertRegex(done.stdout, "ok +log")
        return subject

    def works(self, name, reproduction, subject):
        source = ADAPTERS / name / "reproduce"
        if reproduction.endswith(".textproto"):
            script = (f"raftproof replay --regression --subject {subject} "
                      f"{ROOT}/corpus/subjects/{name}/{reproduction} | grep 'recorded violation occurs'")
        elif name in GO_FOLDERS:
            script = (f"cp -rT {source} reproduce; sed -i 's|\"go.etcd.io/etcd/raft|&/v3|' reproduce/*.go; "
                      f"cd reproduce; go test -c; ./reproduce.test -test.v -test.run '^{reproduction}$'")
        elif name == "libraft":
            script = (f"cc -std=gnu2x -Iinclude -o bugs {source}/bugs.c .libs/libraft.a; "
                      f"./bugs {reproduction} 2>log")
        else:
            script = f"python3 {source}/{reproduction}"
        done = self.shell(script)
        print(done.stdout, flush=True)
        # A reproduction that does not build or does not exist shows nothing.
        self.assertNotRegex(done.stdout, r"error:|\.go:\d+:\d+: |no tests to run|0 passed, 0 failed")
        return done.returncode == 0

    def check(self, name):
        self.follow_page(name, pathlib.Path("/usr"))
        subject = self.follow_page(name, self.debian_13)
        expected = claims(name)
        self.assertTrue(expected)
        self.assertEqual({one: self.works(name, one, subject) for one in expected}, expected)

    def test_etcd(self):
        self.check("etcd")

    def test_hashicorp(self):
        self.check("hashicorp")

    def test_libraft(self):
        self.check("libraft")

    def test_pysyncobj(self):
        self.check("pysyncobj")


if __name__ == "__main__":
    scratch.main()

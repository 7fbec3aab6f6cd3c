"""Tests the output of ci/package where the checkout is not visible.

    ci/lib/run_module.sh ci.packaging.package_test DIR

packager_test.py runs PackageTest on unoptimized programs.
"""

import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time
import unittest
import zlib

import yaml

from ci.checks.compat import campaign_store
from ci.checks.compat.releases import FIXTURES
from ci.checks.slurm.fake import FakeSlurm
from ci.packaging import installed
from ci.packaging.sandbox import TIMEOUT_SECONDS, Sandbox
from ci.refreshing import seeds
from harness.support.namespaces import why_not_supervised
from harness.support.paths import ROOT
from harness.support.toolchain import tool

VERSION = installed.version_of(ROOT)
NAME = f"raftproof-{VERSION}-linux-x86_64"
SMALL = ("--seed", "1", "--jobs", "1", "--for", "9m")
VIOLATING = (*SMALL, "--engines", "swarm", "--runs", "2000", "--set",
             "reuse_ids=1", "--until-violation")
TINYRAFT_SEARCH = f"--seed {seeds.recorded('tinyraft-random')} --strategy random --until-violation"
CHECKOUT_COMMAND = re.compile(r"\bci/(campaign|raftproof|chaos)\b")
# Sources the script $1 and completes the words after it.
COMPLETE = """
. "$1"; shift
COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
[[ $(complete -p "$1") =~ -F\\ ([a-z_]+) ]] && "${BASH_REMATCH[1]}"
echo "${COMPREPLY[*]}"
"""


def contents(folder):
    """Returns the mode and the checksum of everything below the folder."""
    return {str(path.relative_to(folder)): (
        path.stat().st_mode & 0o777,
        path.is_file() and zlib.crc32(path.read_bytes()))
        for path in folder.rglob("*")}


def change_times(folder):
    """Any write, chmod or replacement of a file changes the result."""
    return {path: path.stat().st_ctime_ns for path in folder.rglob("*")}


def output_of(*command, **options):
    return subprocess.run(command, check=True, text=True,
                          stdout=subprocess.PIPE, **options).stdout


class PackageTest(unittest.TestCase):
    packages = None  # The folder with both packages.
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        scratch = tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))
        cls.addClassCleanup(scratch.cleanup)
        cls.scratch = pathlib.Path(scratch.name).resolve()
        cls.tarball = cls.packages / f"{NAME}.tar.xz"
        cls.deb = cls.packages / f"raftproof_{VERSION}_amd64.deb"
        output_of("tar", "-xpf", cls.tarball, "-C", cls.scratch)
        cls.prefix = (cls.scratch / NAME).rename(cls.scratch / "my tools")
        cls.unpacked = contents(cls.prefix)
        cls.change_times = change_times(cls.prefix)
        cls.sandbox = Sandbox(cls.scratch)
        (cls.sandbox.path / "raftproof").symlink_to(
            cls.prefix / "bin/raftproof")

    def setUp(self):
        self.work = self.scratch / f"work for {self._testMethodName}"
        self.work.mkdir()

    def tearDown(self):
        self.assertEqual(change_times(self.prefix), self.change_times,
                         "a command wrote into the prefix")

    def expect(self, code, *words, env=None):
        done = self.sandbox.run(*words, cwd=self.work, env=env)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def campaign(self, code, *words):
        """Returns all output, whose advice must work without a checkout."""
        done = self.expect(code, "raftproof", "campaign", *words)
        self.assertNotRegex(done.stdout + done.stderr, CHECKOUT_COMMAND)
        return done.stdout + done.stderr

    def report(self, folder="out/campaign/report"):
        return json.loads((self.work / folder / "report.json").read_text())

    def test_the_checkout_is_not_visible(self):
        self.assertTrue((ROOT / "ci/setup").exists())
        self.expect(1, shutil.which("test"), "-e", ROOT / "ci/setup")

    def test_a_campaign_finds_minimizes_and_reports_a_violation(self):
        # A file of the user must not replace a module.
        (self.work / "json.py").write_text("raise SystemExit(9)\n")
        output = self.campaign(1, *VIOLATING)
        self.campaign(1, "report")
        row = self.report()["falls"][0]
        self.assertEqual(row["see"], f"raftproof campaign trace {row['name']}")
        self.assertIn(row["see"], output)
        self.assertIn(row["story"], self.campaign(0, "trace", row["name"]))
        self.expect(1, *shlex.split(row["command"]))

        store = self.work / "out/campaign"
        shortest = store / row["exhibit"]
        self.expect(1, "raftproof", "replay", shortest)
        traces = shortest.parent.glob("*.textproto")
        self.assertLess(shortest.stat().st_size,
                        max(path.stat().st_size for path in traces))

        folder = store / "report"
        for name in "report.html", "report.md", "report.xml", row["page"]:
            text = (folder / name).read_text()
            self.assertIn(row["signature"].partition(":")[0], text, name)
            self.assertIsNone(CHECKOUT_COMMAND.search(text), name)
        run, = json.loads((folder / "report.sarif").read_text())["runs"]
        self.assertIn(row["replay"], run["results"][0]["message"]["text"])
        place = run["results"][0]["locations"][0]["physicalLocation"]
        self.assertTrue((ROOT / place["artifactLocation"]["uri"]).is_file())

        self.campaign(0, "merge", "out/campaign", "--store", "merged")
        self.campaign(1, "report", "--store", "merged")
        self.assertEqual(self.report("merged/report")["falls"][0]["name"],
                         row["name"])

    def test_a_campaign_without_violations_records_the_packaged_commit(self):
        done = self.expect(0, "raftproof", "campaign", *SMALL, "--runs", "3",
                           "--json")
        commit = (self.prefix / "share/raftproof/COMMIT").read_text().strip()
        self.assertEqual(json.loads(done.stdout)["build"]["commit"], commit)

    def test_a_store_of_release_0_3_0_opens(self):
        campaign_store.unpack(FIXTURES["0.3.0"] / "campaign", self.work / "old")
        violations = len(list(self.work.glob("old/falls/*.json")))
        self.assertGreater(violations, 0)
        self.campaign(1, "report", "--store", "old")
        rows = self.report("old/report")["falls"]
        self.assertEqual(len(rows), violations)
        for row in rows:
            self.assertNotRegex(row["command"], CHECKOUT_COMMAND)

    def test_prune_removes_old_records(self):
        self.campaign(0, *SMALL, "--runs", "1")
        record, = (self.work / "out/campaign/runs").glob("*.json")
        self.expect(0, "raftproof", "campaign", "prune")
        self.assertTrue(record.exists())
        record.write_text(json.dumps(
            {**json.loads(record.read_text()), "began": 1, "ended": 2}))
        done = self.expect(0, "raftproof", "campaign", "prune")
        self.assertFalse(record.exists())
        self.assertIn("needs a checkout", done.stdout)

    def test_a_campaign_explores_the_installed_models(self):
        self.campaign(0, "--engines", "explore", "--jobs", "1", "--for", "3s")
        self.assertTrue(list(self.work.glob("out/campaign/work/explored/*/*")))

    def test_a_campaign_runs_rapidcheck(self):
        self.campaign(1, *SMALL, "--engines", "rapidcheck", "--set", "reuse_ids=1",
                      "--until-violation", "--no-minimize")
        self.assertTrue(list(self.work.glob("out/campaign/falls/*/*.textproto")))

    def test_a_campaign_runs_the_server_simulation(self):
        done = self.expect(0, "raftproof", "campaign", "--engines", "server", "--runs", "2",
                           "--seed", "1", "--jobs", "1", "--json")
        self.assertIn("server", json.loads(done.stdout)["left_out_by_backend"])

    def test_slurm_jobs_run_the_installed_code(self):
        slurm = FakeSlurm(self.work / "slurm")
        submitter = subprocess.Popen(
            self.sandbox.command(
                "raftproof", "campaign", "batch", "--slurm", "2", *VIOLATING,
                cwd=self.work,
                env={"PATH": f"{self.sandbox.path}:{slurm.folder}"}),
            text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.addCleanup(submitter.communicate)
        self.addCleanup(submitter.kill)
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while "2_0" not in slurm.queue():
            if submitter.poll() is not None:
                self.fail(submitter.stdout.read())
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.05)
        for job, task in ("1", "1"), ("1", "2"), ("2", "0"):
            script = [word for word in slurm.words(job)
                      if not word.startswith("--")]
            self.expect(1, "/bin/sh", *script, env={
                "SLURM_ARRAY_TASK_ID": task, "SLURM_CPUS_ON_NODE": "1"})
        slurm.end("1")
        slurm.end("2")
        output = submitter.stdout.read()
        self.assertEqual(submitter.wait(), 1, output)
        self.assertIn("raftproof campaign trace", output)
        self.assertTrue(self.report()["falls"])
        self.assertEqual(len(list(self.work.glob("out/campaign/runs/*"))), 2)

    def test_chaos_tests_the_installed_server(self):
        done = self.expect(0, "raftproof", "chaos", "--for", "2s", "--seed",
                           "1", "--faults", "reset")
        self.assertNotRegex(done.stdout, CHECKOUT_COMMAND)
        self.assertEqual(self.report("out/chaos")["own_counts"]["Trials"], 1)

    def test_chaos_tests_a_described_server(self):
        if reason := why_not_supervised(self.prefix / "bin/kv_server"):
            self.skipTest(reason)
        # The supervisor cannot mount its /proc if bwrap has covered parts of ours.
        done = self.expect(0, "--bind", "/proc", "/proc",
                           "raftproof", "chaos", "--server", "kv_server",
                           "--runs", "1", "--seed", "1", "--trial", "4s")
        self.assertIn("trials that ran twice with equal bytes: 1", done.stdout)

    def test_the_python_kit_finds_the_bug_of_its_example(self):
        shutil.copytree(self.prefix / "share/raftproof/kits/python",
                        self.work / "kit")
        subject = "--subject", "python3 kit/tinyraft_adapter.py"
        self.expect(0, "raftproof", "check-subject", *subject)
        self.campaign(1, *SMALL[2:], *subject, *TINYRAFT_SEARCH.split(), "--no-minimize")
        self.campaign(1, "report", *subject)
        folder = "out/campaign-tinyraft/report"
        row, = self.report(folder)["falls"]
        self.assertTrue((self.work / folder / row["page"]).is_file())

    def test_the_sample_workflow_fails_each_night_until_the_bug_is_fixed(self):
        workflow = yaml.safe_load((ROOT / "ci/packaging/campaign-workflow.yml").read_text())
        steps = workflow["jobs"]["campaign"]["steps"]
        install, require_store, retire, campaign, report = (step["run"] for step in steps if "run" in step)
        shutil.copytree(self.prefix / "share/raftproof/kits/python", self.work,
                        dirs_exist_ok=True)
        (self.work / "runner").mkdir()
        tarball = pathlib.Path(shutil.copy(self.tarball, self.work))
        env = {**workflow["env"], "TARBALL": tarball.as_uri(), "PATH": os.environ["PATH"],
               "RUNNER_TEMP": self.work / "runner", "GITHUB_PATH": self.work / "paths"}
        self.expect(0, "bash", "-ec", install, env=env)
        env["PATH"] = f"{(self.work / 'paths').read_text().strip()}:{env['PATH']}"
        for limit in TINYRAFT_SEARCH, "--runs 1":
            self.expect(1, "bash", "-ec", f"{campaign} --jobs 1 --no-minimize {limit}", env=env)
        self.expect(1, "bash", "-ec", report, env=env)
        name = self.report(steps[-1]["with"]["path"])["falls"][0]["name"]
        self.expect(0, "bash", "-ec", retire, env={**env, "NAME": name})
        self.expect(1, "bash", "-ec", f"{campaign} --jobs 1 --no-minimize --runs 1", env=env)
        self.assertIn("::error::", self.expect(1, "bash", "-ec", require_store, env=env).stdout)

    def test_the_c_and_go_kits_build_adapters(self):
        kits = self.prefix / "share/raftproof/kits"
        tools = {"PATH": os.environ["PATH"], "GOPROXY": "off"}
        self.expect(0, tool("clang++"), "-xc", "-o", "c", kits / "c/example.c",
                    kits / "c/raftproof_kit.c", env=tools)
        self.expect(0, "sh", "-c", 'cd "$0" && go build -o "$1" ./example',
                    kits / "go", self.work / "go", env=tools)
        for adapter in "./c", "./go":
            with self.subTest(adapter):
                done = self.expect(0, "raftproof", "run", "--subject", adapter,
                                   "--nodes", "1", "--runs", "3", "--json")
                report = json.loads(done.stdout)
                self.assertEqual(report["subject"], "example 1.0")
                self.assertGreater(report["milestones"]["write acknowledged"],
                                   0)

    def test_modes_that_need_a_checkout_refuse(self):
        for words in ("campaign pr", "campaign coverage", "campaign canary",
                      "campaign trace x --bisect HEAD~1",
                      "campaign trace x --promote", "campaign --engines fuzz",
                      "campaign --engines lin",
                      "campaign --engines swarm,wire_fuzz-afl",
                      "chaos --bugs all", "chaos --build tsan",
                      "chaos --subject mixed"):
            with self.subTest(words):
                done = self.expect(2, "raftproof", *words.split())
                self.assertRegex(
                    done.stderr,
                    rf"\Araftproof {words.split()[0]}.*needs a checkout.*\n\Z")
        self.assertIn("run in a checkout",
                      self.expect(2, "raftproof", "bugs").stderr)

    def test_help_lists_and_names_the_commands(self):
        whole = self.expect(0, "raftproof", "--help").stdout
        for name in "campaign", "chaos":
            self.assertRegex(whole, rf"\n  {name}  ")
            text = self.expect(0, "raftproof", name, "--help").stdout
            self.assertIn(f"usage: raftproof {name} ", text)
            self.assertNotRegex(text, CHECKOUT_COMMAND)
            for words in ("help", name), ("--help", name):
                self.assertEqual(self.expect(0, "raftproof", *words).stdout,
                                 text)
        self.assertIn("--strategy", self.campaign(0, "run", "--help"))

    def test_a_missing_python_is_named(self):
        program = self.prefix / "bin/raftproof"
        done = self.expect(2, program, "campaign", env={"PATH": self.work})
        self.assertEqual(done.stderr, "raftproof campaign: python3 is not on "
                         "PATH; install Python 3.11 or later\n")
        self.expect(0, program, "run", "--runs", "1", env={"PATH": self.work})

    def test_an_old_python_is_named(self):
        (self.work / "sitecustomize.py").write_text(
            "import sys\nsys.version_info, sys.version = (3, 9), '3.9.2 x'\n")
        done = self.expect(2, "raftproof", "campaign",
                           env={"PYTHONPATH": self.work})
        self.assertIn("python3 is version 3.9.2; install", done.stderr)

    def test_an_incomplete_installation_names_the_missing_file(self):
        (self.work / "bin").mkdir()
        program = shutil.copy(self.prefix / "bin/raftproof", self.work / "bin")
        self.assertIn(f"cannot find {self.work}/share/raftproof/",
                      self.expect(2, program, "campaign").stderr)
        (self.work / "share").symlink_to(self.prefix / "share")
        self.assertIn(f"cannot find {self.work}/bin/kv_server",
                      self.expect(2, program, "chaos").stderr)

    def completions(self, line):
        words = line.split(" ")
        script = self.prefix / "share/bash-completion/completions" / words[0]
        done = self.expect(0, shutil.which("bash"), "-uc", COMPLETE, "bash",
                           script, *words)
        self.assertEqual(done.stderr, "")
        return done.stdout.split()

    def test_bash_completes_commands_and_options(self):
        for line, expected in {
                "raftproof c": "campaign chaos check-subject",
                "raftproof help rep": "replay",
                "raftproof wal ": "cut verify",
                "raftproof wal cut --aft": "--after",
                "raftproof run --json --until": "--until-violation",
                "raftproof campaign pr": "pr prune",
                "raftproof campaign --slu": "--slurm",
                "raftproof campaign --step": "--step --steps",
                "raftproof campaign trace x --bis": "--bisect",
                "raftproof chaos --fau": "--faults",
                # A value is a file name, even if it looks like a command.
                "raftproof campaign --store ": "",
                "raftproof campaign --store = ": "",
                "raftproof campaign --store trace --bis": "",
                "raftproof campaign --json me": "merge",
                "kv --servers get pu": "put",
                "kv get --st": "--stale",
                "kv_server --join --tls-c": "--tls-ca --tls-cert"}.items():
            with self.subTest(line):
                self.assertEqual(sorted(self.completions(line)),
                                 expected.split())

    def test_the_tarball_has_every_part_and_no_tests(self):
        self.assertLessEqual({
            "lib/libraftproof-cluster.a", "lib/pkgconfig/raftproof-durable.pc",
            "lib/cmake/Raftproof/RaftproofConfig.cmake",
            "share/doc/raftproof/LICENSE", "share/doc/raftproof/README.md",
            "share/doc/raftproof/docs/install.md",
            "share/doc/raftproof/docs/contributing/README.md",
            "share/doc/raftproof/third-party/protobuf.txt"},
            self.unpacked.keys())
        self.assertEqual([path for path in self.unpacked if re.search(
            r"_test\.|/tests/|__pycache__|BUILD", path)], [])
        with tarfile.open(self.tarball) as tarball:
            for member in tarball:
                runs = (member.isdir() or member.name.startswith(f"{NAME}/bin/") or
                        member.name.endswith("/kits/go/build_subject"))
                self.assertEqual(
                    (member.name.split("/")[0], member.uid, member.mode),
                    (NAME, 0, 0o755 if runs else 0o644), member.name)

    def test_the_deb_has_the_content_of_the_tarball(self):
        output_of("dpkg-deb", "--raw-extract", self.deb, self.work / "deb")
        self.assertEqual(sorted(os.listdir(self.work / "deb")),
                         ["DEBIAN", "usr"])
        self.assertEqual(contents(self.work / "deb/usr"), self.unpacked)
        output_of("md5sum", "--check", "DEBIAN/md5sums", cwd=self.work / "deb")
        listing = output_of("dpkg-deb", "--contents", self.deb).splitlines()
        self.assertEqual({line.split()[1] for line in listing}, {"root/root"})

    def test_the_deb_declares_its_dependencies(self):
        def field(name):
            return output_of("dpkg-deb", "--field", self.deb, name).strip()

        self.assertEqual(field("Version"), VERSION)
        versioned = re.findall(r"(\S+) \(>= [^)]+\)", field("Depends"))
        self.assertLessEqual({"libc6", "libstdc++6", "libssl3", "python3"},
                             set(versioned))


class ReleaseTest(PackageTest):
    """Adds what holds only for the configurations that ci/package builds."""

    def test_a_program_links_the_packaged_library(self):
        source = self.prefix / "share/raftproof/examples/raft/example/three_nodes.cc"
        environment = {"PATH": os.environ["PATH"],
                       "PKG_CONFIG_PATH": self.prefix / "lib/pkgconfig"}
        flags = self.expect(0, "pkg-config", "--cflags", "--libs",
                            "raftproof-core", env=environment).stdout
        self.expect(0, tool("clang++"), "-std=c++23", source,
                    *shlex.split(flags), env=environment)
        self.assertIn("all three stores agree",
                      self.expect(0, "./a.out").stdout)

    def test_the_deb_depends_on_nothing_else(self):
        depends = output_of("dpkg-deb", "--field", self.deb, "Depends")
        self.assertLessEqual(
            {entry.split()[0] for entry in depends.split(",")},
            {"libc6", "libgcc-s1", "libstdc++6", "libssl3", "python3"})


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    ReleaseTest.packages = pathlib.Path(sys.argv[1]).resolve()
    unittest.main(defaultTest="ReleaseTest", argv=[sys.argv[0], *sys.argv[2:]],
                  verbosity=2)

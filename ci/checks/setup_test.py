"""Runs ci/setup in a scratch checkout, with fake package managers."""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from harness.support.paths import ROOT

COPIED = ("ci/setup", "ci/lib/apt.sh", "ci/lib/env.sh", "ci/lib/toolchain.sh", "ci/environment.yml")
UTILITIES = ("bash", "cat", "chmod", "dirname", "env", "flock", "grep", "ln", "mkdir",
             "mv", "readlink", "rm", "sed", "sha256sum", "sleep", "touch", "uname")
CONDA = """\
echo "$@" >> "$LOG"
[ -z "$CONDA_FAILS" ] || { mkdir -p "$5/bin"; exit 1; }
mkdir -p "$5/bin"
printf '#!/bin/sh\\necho bazel 7.7.1\\n' > "$5/bin/bazel-real"
chmod +x "$5/bin/bazel-real"
"""


class SetupTest(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ("ci/lib", "bin"):
            (self.root / folder).mkdir(parents=True)
        for name in COPIED:
            shutil.copy(ROOT / name, self.root / name)
        for name in UTILITIES:
            (self.root / "bin" / name).symlink_to(shutil.which(name))
        setup = self.root / "ci/setup"
        setup.write_text(
            re.sub("(?<!boost)/usr(/local)?/include", f"{self.root}/include",
                   setup.read_text().replace("/etc/os-release", f"{self.root}/os-release")))
        self.log = self.root / "log"
        self.log.touch()
        self.fake("bazel", "echo bazel no_version")
        self.fake("apt-get", 'echo "$@" >> "$LOG"')
        self.fake("sudo", 'exec "$@"')
        self.system("debian", "12")

    def fake(self, name, script):
        (self.root / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.root / "bin" / name).chmod(0o755)

    def system(self, name, version):
        (self.root / "os-release").write_text(f"ID={name}\nVERSION_ID={version}\n")

    def setup(self, *words, code=0, **variables):
        done = subprocess.run(
            (self.root / "ci/setup", *words), check=False, text=True, capture_output=True,
            env={"PATH": f"{self.root}/bin", "HOME": os.fspath(self.root / "home"),
                 "LOG": os.fspath(self.log), **variables})
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr

    def options(self):
        return (self.root / ".bazelrc.toolchain").read_text()

    def test_a_campaign_gets_no_browser_boost_or_sanitizers(self):
        self.setup("--campaign")
        self.assertIn("clang-19", self.log.read_text())
        self.assertNotRegex(self.log.read_text(), "chromium|boost|libclang-rt|gtest")

    def test_the_tests_get_a_browser(self):
        self.setup()
        self.assertIn("chromium-driver", self.log.read_text())

    def test_nothing_is_installed_twice(self):
        self.fake("dpkg-query", 'shift 2; printf "installed %s\\n" "$@"')
        self.setup()
        self.assertEqual(self.log.read_text(), "")

    def test_another_boost_stays_and_ours_is_unpacked_once(self):
        self.fake("apt-get", """echo "$@" >> "$LOG"
            case $* in download*) touch boost.deb ;; *boost*) exit 100 ;; esac""")
        self.fake("dpkg-deb", "mkdir -p usr/include/boost; touch usr/include/boost/url.hpp")
        self.setup("--build")
        self.setup()
        calls = self.log.read_text()
        self.assertEqual(calls.count("download libboost1.81-dev"), 1)
        self.assertEqual(calls.count("install --"), calls.count("--no-remove"))
        self.assertTrue((self.root / "out/boost/usr/include/boost").is_dir())
        self.assertIn(f"CPLUS_INCLUDE_PATH={self.root}/out/boost/", self.options())

    def test_newer_systems_get_their_own_boost(self):
        for system in ("debian", "13"), ("ubuntu", "24.04"):
            self.system(*system)
            self.log.write_text("")
            self.setup("--build")
            self.assertRegex(self.log.read_text(), "--yes .* libboost-dev ")

    def test_a_header_or_program_from_elsewhere_suffices(self):
        (self.root / "include").mkdir()
        (self.root / "include/xxhash.h").touch()
        self.fake("clang", "echo 21.1.0")
        self.fake("ld.lld", "echo LLD 14.0.6")
        self.setup("--campaign")
        self.assertNotRegex(self.log.read_text(), "xxhash|clang")
        self.assertIn("lld-19", self.log.read_text())

    def test_any_other_conflict_is_an_error(self):
        self.fake("apt-get", "case $* in *--no-remove*) exit 100 ;; esac")
        self.assertIn("by removing others", self.setup("--campaign", code=1))

    def test_it_waits_for_each_lock_of_apt(self):
        self.fake("apt-get", """case $1 in --simulate) exit ;; esac
            [ -e "$LOG.$1" ] && echo "$@" >> "$LOG" && exit
            touch "$LOG.$1"
            echo "E: Could not get lock /var/lib/lock. It is held by process 7" >&2
            exit 100""")
        self.assertEqual(self.setup("--campaign").count("waiting for another program"), 2)
        self.assertRegex(self.log.read_text(), r"\Aupdate\ninstall .*clang-19")

    def test_a_lock_that_stays_is_named(self):
        self.fake("apt-get", "echo 'E: Could not get lock /x. It is held by process 7' >&2; exit 100")
        self.assertRegex(self.setup("--campaign", code=1, RAFTPROOF_APT_WAIT="0"),
                         "still holds apt's lock: .*process 7\n$")

    def test_only_bazel_7_gets_options_that_bazel_4_refuses(self):
        self.setup("--campaign")
        self.assertEqual(self.options().strip(), "")
        self.fake("bazel", "echo bazel 7.7.1")
        self.setup("--campaign")
        self.assertIn("--noenable_bzlmod", self.options())

    def test_another_system_without_conda_is_told_what_to_install(self):
        self.system("fedora", "43")
        self.assertRegex(self.setup("--campaign", code=1), "(?s)micromamba.*libfmt-dev")
        self.assertEqual(self.log.read_text(), "")

    def test_another_system_installs_the_environment_once(self):
        self.system("fedora", "43")
        self.fake("mamba", CONDA)
        self.setup("--campaign")
        self.assertRegex(self.setup(), "(?s)'debian' will not run.*'browser' will not run")
        self.assertRegex(self.log.read_text(), r"\Aenv create .*ci/environment.yml\n\Z")
        self.assertTrue((self.root / "out/conda/bin/bazel").exists())
        self.assertIn("RAFTPROOF_TOOLS=", self.options())

    def test_a_failed_installation_is_repeated(self):
        self.fake("conda", CONDA)
        self.setup("--conda", code=1, CONDA_FAILS="1")
        self.assertFalse((self.root / "out/conda").is_symlink())
        self.setup("--conda")
        self.assertEqual(len(self.log.read_text().splitlines()), 2)

    def test_the_module_has_the_version_of_the_library(self):
        version = re.search(r'kVersion = (".*")', (ROOT / "raft/base/version.h").read_text())
        self.assertIn(f"    version = {version[1]},", (ROOT / "MODULE.bazel").read_text())


if __name__ == "__main__":
    unittest.main()

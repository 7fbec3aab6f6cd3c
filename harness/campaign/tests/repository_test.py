"""`pr --build` and `trace --bisect` in a user's repository of 6 commits. The 4th brings a bug."""

import os
import pathlib
import shlex
import subprocess
import tempfile
import unittest

from harness.campaign.tests import fake_raftproof
from harness.support.installation import NO_CHECKOUT
from harness.support.paths import ROOT

CAMPAIGN = shlex.quote(str(ROOT / "ci/campaign"))
SEARCH = '--engines=calm --jobs=1 --seed=1 --runs=100 --for=9s --no-minimize --store "$WORK/store"'
BUILT = "--program out/app --build 'sh build.sh out'"
PR = f"{CAMPAIGN} pr {SEARCH}"
BISECT = f'{CAMPAIGN} trace x --store "$WORK/store" {BUILT} --bisect'


class RepositoryTest(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.folder = self.work / "my project"
        self.folder.mkdir()
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("GIT")} | {
            NO_CHECKOUT: "1", "WORK": str(self.work), "GIT_CONFIG_GLOBAL": os.devnull,
            **{f"GIT_{who}_{what}": "test" for who in ("AUTHOR", "COMMITTER") for what in ("NAME", "EMAIL")}}
        fake_raftproof.write(self.work / "good", workload="app")
        fake_raftproof.write(self.work / "bad", workload="app", bug="x", every=20)
        (self.folder / "build.sh").write_text('set -e\nmkdir -p "$1"\ncp "$WORK/$(cat ${MODE:-mode})" "$1/app"\n')
        self.shell(0, """git init -q -b main && echo out >.gitignore && for n in 1 2 3 4 5 6; do
                           if [ $n -lt 4 ]; then echo good; else echo bad; fi >mode
                           echo $n >notes && git add -A && git commit -q -m $n && git tag v$n
                         done && sh build.sh out""")

    def shell(self, code, command):
        done = subprocess.run(command, shell=True, cwd=self.folder, env=self.environment, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, code, f"{command}\n{done.stdout}")
        return done.stdout

    def hash(self, name):
        return self.shell(0, f"git rev-parse {name}").strip()

    def test_a_change_fails_for_its_own_bug_only_and_the_repository_stays_as_it_is(self):
        self.shell(0, "git worktree add -q ../other && mv ../other ../unseen")
        files = "find .git -type f | sort | xargs cksum"
        before = self.shell(0, files)
        self.shell(1, f"{PR} {BUILT} --base v3")
        self.assertIn("also reproduces on the merge base", self.shell(0, f"{PR} {BUILT} --base v4"))
        self.assertEqual(self.shell(0, files), before)
        self.assertIn("ended the search early", self.shell(3, f"{PR} {BUILT} --base v4 --until-violation"))

    def test_a_hook_commits_the_users_files_and_keeps_the_branch(self):
        hook = self.folder / ".git/hooks/pre-commit"
        hook.write_text(f"#!/bin/sh\n{PR} {BUILT} --base v4\n")
        hook.chmod(0o755)
        for where in ".", "../topic":
            self.shell(0, f"{{ [ -d {where} ] || git worktree add -q {where}; }} && cd {where} && sh build.sh out && "
                          f"echo {where} >notes && git commit -q -a -m 7 && git symbolic-ref HEAD && "
                          f'[ "$(git show HEAD:notes)" = {where} ]')

    def test_a_change_is_never_compared_with_itself(self):
        self.shell(0, "sh build.sh ../build && ln -s 'my project' ../link")
        for words, why in (("--program ../build/app --build 'sh build.sh ../build'", "is outside"),
                           (f"--program out/app --build 'cd \"{self.folder}\" && sh build.sh out'", "must run in a clone"),
                           ("--subject '$WORK/link/adapter' --build true", "must run in a clone"),
                           ("--program out/app --base-program ../link/out/app", "the change itself")):
            self.assertIn(why, self.shell(2, f"{PR} {words} --base v3"))
        self.shell(1, f"""cd ../link && {PR} --program "$PWD/out/app" --build 'sh build.sh out' --base v3""")
        self.environment["TMPDIR"] = str(self.work)
        for build, why in ("true", "did not write out/app"), ("ln -s ../../link/out out", "same file"):
            self.assertIn(why, self.shell(1, f"{PR} --program out/app --build '{build}' --base v4"))

    def test_the_clone_has_the_submodules(self):
        self.environment["MODE"] = "library/mode"
        self.folder = self.work / "outer"
        self.folder.mkdir()
        self.shell(0, """git init -q && cp '../my project/build.sh' . &&
                         git -c protocol.file.allow=always submodule -q add '../my project' library &&
                         git -C library checkout -q v3 && git add -A && git commit -q -m good &&
                         git -C library checkout -q v4 && git commit -q -a -m bad &&
                         git commit -q --allow-empty -m change && sh build.sh out""")
        self.shell(0, f"{PR} {BUILT} --base HEAD~")
        self.assertNotIn("cannot be checked", self.shell(1, f"{PR} {BUILT} --base HEAD~2"))

    def test_a_bisection_names_the_commit_or_the_remedy(self):
        self.shell(1, f"{CAMPAIGN} --program out/app {SEARCH}")
        self.assertIn(f"first bad commit: {self.hash('v4')}\n", self.shell(0, f"{BISECT} v1"))
        self.shell(0, "git checkout -q -b release v5 && echo good >mode && git commit -q -a -m fix && git checkout -q main")
        self.assertIn(f"their merge base {self.hash('v5')[:12]}", self.shell(2, f"{BISECT} release"))
        self.shell(0, "git merge -q -s ours -m merge release")
        self.assertIn(f"already reproduces at {self.hash('v5')}", self.shell(0, f"{BISECT} release"))
        self.shell(0, 'git clone -q --depth 1 "file://$PWD" ../shallow')
        for command in f"{BISECT} HEAD", f"{PR} {BUILT}":
            self.assertIn("git fetch --unshallow", self.shell(2, f"cd ../shallow && sh build.sh out && {command}"))


if __name__ == "__main__":
    unittest.main()

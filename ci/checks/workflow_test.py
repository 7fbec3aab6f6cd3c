"""The workflows for GitHub's CI say only what is known, and do what they
should: all their steps run here, job after job, with programs that stand for
Bazel's and folders for caches and artefacts."""

import dataclasses
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

import yaml

from ci.checks import nightly, nightly_workflows
from ci.packaging.installed import version_of
from harness.campaign.engines import table, targets
from harness.campaign.merge import doubled
from harness.campaign.store import Store
from harness.campaign.tests import fake_fuzzer, fake_raftproof
from harness.support.paths import ROOT
from harness.support.toolchain import tool
from harness.support.units import seconds

WORKFLOW = ROOT / ".github/workflows/campaigns.yml"
CHECKS = ROOT / ".github/workflows/checks.yml"
RELEASE = ROOT / ".github/workflows/release.yml"
KEYS = {  # What may stand where.
    "workflow": {"name", "on", "permissions", "concurrency", "env", "jobs"},
    "concurrency": {"group", "cancel-in-progress"},
    "on": {"pull_request", "push", "schedule", "workflow_dispatch"},
    "job": {"if", "runs-on", "container", "timeout-minutes", "strategy",
            "needs", "steps"},
    "container": {"image", "options", "volumes"},
    "strategy": {"fail-fast", "matrix"},
    "step": {"name", "id", "if", "uses", "with", "run", "env"},
    "actions/checkout@v7": {"fetch-depth"},
    "actions/cache/restore@v6": {"path", "key", "restore-keys"},
    "actions/cache/save@v6": {"path", "key"},
    "actions/upload-artifact@v7": {"name", "path"},
    "actions/download-artifact@v8": {"pattern", "path"},
    "mamba-org/setup-micromamba@v3": {"micromamba-binary-path", "init-shell",
                                      "post-cleanup"},
}
BAZEL = """#!/bin/sh
case "$*" in
  "info --config=cover "*) echo "{folder}/covered" ;;
  info*) echo "{folder}/built" ;;
esac
"""
RAPIDCHECK = """#!/bin/sh
sleep 0.1
echo '{"runs": 1, "actions": 100, "violation": null}'
"""
# Stands for all programs whose lines are counted.
COUNTED = """#include <cstring>
#include <iostream>
int main(int, char** words) {
  if (!words[1]) return 1;
  if (!strcmp(words[1], "explain")) {
    std::cout << R"({"strategies": [{"name": "calm"}]})";
  }
}
"""
# It knows its parts, as the real one does.
NIGHTLY = f"""#!/bin/sh -e
"{ROOT}/ci/nightly" --only "$2" --help >/dev/null || exit
test "$(micromamba)" = "from the action"
mkdir -p out/chaos && echo "$2" | tee out/chaos/part
"""
# Stands in for a check, and logs the call.
CHECK = '#!/bin/sh\necho "$0" >>"$HOME/checks"\n'
# Stands in for the nightly part `package`, which names its files like this.
PACKAGE = """#!/bin/sh -e
[ "$*" = "--only package" ]
mkdir -p out/package
cd out/package
touch raftproof-{version}-linux-x86_64.tar.xz raftproof_{version}_amd64.deb
"""
NEEDS_CONDA = 'test "$(micromamba)" = "from the action"\n'
NO_STORE = "::warning::No campaign store was restored"
EXPRESSION = re.compile(r"\$\{\{ (\S+) \}\}")


def known(what, table):
    """Returns the table, which must have known keys only."""
    # YAML takes a bare `on` for true.
    wrong = {"on" if key is True else key for key in table} - KEYS[what]
    assert not wrong, f"{what}: unknown: {' '.join(map(str, wrong))}"
    return table


def check_keys(workflow):
    known("workflow", workflow)
    known("on", workflow[True])
    # A nightly run must not be cancelled: its store would be lost.
    assert known("concurrency", workflow["concurrency"]) == {
        "group": "${{ github.workflow }}-${{ github.ref }}",
        "cancel-in-progress": "${{ github.event_name == 'pull_request' }}"}
    for job in workflow["jobs"].values():
        known("job", job)
        known("strategy", job.get("strategy", {}))
        container = known("container", job["container"])
        assert "--init" in container["options"].split(), container
        for step in job["steps"]:
            known("step", step)
            assert ("run" in step) != ("uses" in step), step
            if "uses" in step:
                known(step["uses"], step.get("with", {}))


def check_namespaces(workflow):
    """Docker forbids them, and so bwrap, unless it is told otherwise."""
    for name, job in workflow["jobs"].items():
        if any(re.search("ci/(nightly|test)", step.get("run", ""))
               for step in job["steps"]):
            container = job["container"]
            assert "--privileged" in container["options"].split(), name


def check_python(workflow):
    """Debian's image has none, and ci/campaign needs it to call ci/setup."""
    for name, job in workflow["jobs"].items():
        assert "python3" in job["steps"][0]["run"].split(), name


def check_memory(workflow):
    """Only a store that was merged is kept."""
    steps = workflow["jobs"]["morning"]["steps"]
    merge, save, upload = (
        next(step for step in steps if word in str(step))
        for word in ("ci/campaign merge", "cache/save", "merged-store"))
    for step in (save, upload):
        assert f"steps.{merge['id']}.outcome == 'success'" in step["if"], step


def check_shell(script):
    """In a container GitHub gives it to sh."""
    done = subprocess.run(("shellcheck", "--shell=sh", "-"), input=script,
                          text=True, stdout=subprocess.PIPE)
    assert done.returncode == 0, done.stdout


class Host:
    """Runs jobs in `folder`, as GitHub would."""

    def __init__(self, folder, workflow):
        self.folder, self.workflow = folder, workflow
        self.summary = folder / "summary"
        self.run_id = "71"  # The next one's is a little higher.
        self.tag = ""
        for name in ("bin", "home", "caches", "artefacts"):
            (folder / name).mkdir()
        self.write("bin/bazel", BAZEL.format(folder=folder))
        self.write("bin/apt-get", '#!/bin/sh\necho apt-get "$@"\n')
        self.build()
        self.origin = folder / "origin"
        self.make_origin()

    def write(self, name, text):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)

    def build(self):
        """What the false Bazel has built."""
        self.write("raft/counted.cc", COUNTED)
        self.write("built/harness/property/rapidcheck", RAPIDCHECK)
        subprocess.run((tool("clang++"), "-fprofile-instr-generate",
                        "-fcoverage-mapping", "raft/counted.cc", "-o",
                        "bin/counted"), cwd=self.folder, check=True)
        for label in ["//harness:raftproof", *targets.targets().values()]:
            name = label[2:].replace(":", "/")
            for folder in ("built", "covered"):
                (self.folder / folder / name).parent.mkdir(parents=True,
                                                           exist_ok=True)
            if name.endswith("_fuzz"):
                fake_fuzzer.write(self.folder / "built" / name)
            else:
                fake_raftproof.write(self.folder / "built" / name, guides=True)
            os.symlink(self.folder / "bin/counted",
                       self.folder / "covered" / name)

    def make_origin(self):
        """A repository with the tree as it is, and a change upon it."""
        files = subprocess.run(
            ("git", "-C", ROOT, "ls-files", "-zco", "--exclude-standard"),
            stdout=subprocess.PIPE, check=True).stdout.decode().split("\0")
        for name in filter(None, files):
            if (ROOT / name).is_file():
                to = self.origin / name
                to.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy2(ROOT / name, to)
        self.write("origin/ci/nightly", NIGHTLY)
        self.write("origin/ci/test", CHECK)
        self.write("origin/ci/lint", CHECK + NEEDS_CONDA)
        self.write("origin/ci/lint_test.py", CHECK)
        for branch, change in (("main", ""), ("change", "// Changed.\n")):
            with open(self.origin / "raft/raw_node.cc", "a") as file:
                file.write(change)
            for words in (("init", "-q"), ("checkout", "-qB", branch),
                          ("add", "-A"), ("commit", "-qm", branch)):
                subprocess.run(
                    ("git", "-c", "user.name=x", "-c", "user.email=x@x",
                     *words), cwd=self.origin, check=True)

    def value(self, text, matrix):
        values = {"github.run_id": self.run_id, "github.run_attempt": "2",
                  **{f"matrix.{key}": value for key, value in matrix.items()}}
        return EXPRESSION.sub(lambda found: str(values[found[1]]), str(text))

    def use(self, work, action, options):
        """What the actions do, with folders here."""
        name = action.split("@")[0].removeprefix("actions/")
        path = work / options["path"] if "path" in options else None
        if name == "checkout":
            subprocess.run(("git", "clone", "-q", self.origin, work),
                           check=True)
        elif name == "mamba-org/setup-micromamba":
            self.write(work / options["micromamba-binary-path"],
                       "#!/bin/sh\necho from the action\n")
        elif name == "cache/restore":
            found = sorted(self.folder.glob(
                f"caches/{options['restore-keys']}*"))
            if found:
                shutil.copytree(found[-1], path)
        elif name == "cache/save":
            shutil.copytree(path, self.folder / "caches" / options["key"])
        elif name == "upload-artifact":
            shutil.copytree(path, self.folder / "artefacts" / options["name"],
                            dirs_exist_ok=True)
        elif name == "download-artifact":
            found = list(self.folder.glob(f"artefacts/{options['pattern']}"))
            for one in found:
                shutil.copytree(one, path / one.name if found[1:] else path)

    def job(self, name, until=None, **matrix):
        """Runs its steps in order; each must do well. Returns the output."""
        output = ""
        work = self.folder / "-".join([name, self.run_id,
                                       *map(str, matrix.values())])
        env = {**os.environ, "PATH": f"{self.folder}/bin:{os.environ['PATH']}",
               "HOME": str(self.folder / "home"), "GITHUB_RUN_ID": self.run_id,
               "GITHUB_RUN_ATTEMPT": "2", "GITHUB_BASE_REF": "main",
               "GITHUB_REF_NAME": self.tag,
               "GITHUB_WORKSPACE": str(work),
               "GITHUB_STEP_SUMMARY": str(self.summary),
               **{key: str(value) for key, value
                  in self.workflow.get("env", {}).items()},
               "CHANGE_TIME": "1s", "NIGHT_TIME": "1s"}
        for step in self.workflow["jobs"][name]["steps"]:
            if "uses" in step:
                self.use(work, step["uses"], {
                    key: self.value(value, matrix)
                    for key, value in step.get("with", {}).items()})
                continue
            check_shell(step["run"])
            more = {key: self.value(value, matrix)
                    for key, value in step.get("env", {}).items()}
            done = subprocess.run(
                ("sh", "-e", "-c", step["run"]), text=True,
                env={**env, **more, "SDKS": str(self.folder / "sdks")},
                cwd=work if work.exists() else self.folder,
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT)
            assert done.returncode == 0, (
                f"{name}: {step}:\n{done.stdout[-4000:]}")
            output += done.stdout
            if until and step.get("id") == until:
                break
        return output


def check_pull_requests(host):
    """Each pull request runs the tests and the linters."""
    host.workflow = workflow = yaml.safe_load(CHECKS.read_text())
    assert "pull_request" in workflow[True]
    for name, job in workflow["jobs"].items():
        assert not any("if" in part for part in (job, *job["steps"])), name
        host.job(name)
    called = (host.folder / "home/checks").read_text().split()
    assert called == ["ci/test", "ci/test", "ci/lint", "ci/lint_test.py"], called


def check_workflows():
    """All files are valid, each part of ci/nightly has one scheduled job, and
    no job lists more time than its limit."""
    for path, text in nightly_workflows.workflows(nightly.PARTS).items():
        assert path.read_text() == text, (
            f"{path} is not current: run python3 -m ci.checks.nightly_workflows")
    scheduled = []
    for path in WORKFLOW.parent.glob("*.yml"):
        workflow = yaml.safe_load(path.read_text())
        check_keys(workflow)
        check_namespaces(workflow)
        check_python(workflow)
        for name, job in workflow["jobs"].items():
            script = "\n".join(step.get("run", "") for step in job["steps"])
            parts = [part for only in re.findall(r"nightly --only (\S+)", script)
                     for part in only.split(",")]
            minutes = sum(nightly.PARTS[part].minutes for part in parts) + sum(
                seconds(workflow["env"][variable]) / 60
                for variable in re.findall(r'--for "\$(\w+)"', script))
            assert minutes < job["timeout-minutes"] <= 360, name
            if "schedule" in workflow[True] and "if" not in job:
                (cron,) = workflow[True]["schedule"]
                scheduled += [(part, not cron["cron"].endswith("* * *"))
                              for part in parts]
    assert sorted(scheduled) == sorted(
        (name, part.weekly) for name, part in nightly.PARTS.items()), scheduled
    try:
        nightly_workflows.job("long", dataclasses.replace(
            nightly.PARTS["chaos"], minutes=300))
    except ValueError as error:
        assert "split the part" in str(error), error
    else:
        raise AssertionError("a part of 300 minutes got a job")


def check_parts(host):
    """A part's job provides its packages and disk space, and keeps its output."""
    host.write("sdks/android/sdk/tool", "")
    host.workflow = yaml.safe_load("jobs:" + nightly_workflows.job(
        "chaos", dataclasses.replace(nightly.PARTS["chaos"], large=True,
                                     packages=("afl++",))))
    assert re.search(r"apt-get install .* afl\+\+$", host.job("chaos"), re.M)
    assert not os.listdir(host.folder / "sdks/android")
    assert (host.folder / "artefacts/chaos/part").read_text() == "chaos\n"


def check_release(host):
    """A tag yields both packages, but only if it names their version."""
    host.workflow = workflow = yaml.safe_load(RELEASE.read_text())
    assert workflow[True] == {"push": {"tags": ["v*"]}}, workflow[True]
    assert "package" in nightly.PARTS
    version = version_of(ROOT)
    host.write("origin/ci/nightly", PACKAGE.format(version=version))
    subprocess.run(("git", "-c", "user.name=x", "-c", "user.email=x@x",
                    "commit", "-qam", "release"), cwd=host.origin, check=True)
    uploaded = host.folder / "artefacts/packages"
    host.run_id, host.tag = "73", f"v{version}1"
    try:
        host.job("package")
    except AssertionError as error:
        assert f"::error::Tag {host.tag} " in str(error), error
    assert not uploaded.exists()
    host.run_id, host.tag = "74", f"v{version}"
    host.job("package")
    assert sorted(os.listdir(uploaded)) == [
        "SHA256SUMS", f"raftproof-{version}-linux-x86_64.tar.xz",
        f"raftproof_{version}_amd64.deb"]


def main():
    check_workflows()
    workflow = yaml.safe_load(WORKFLOW.read_text())
    check_memory(workflow)
    shards = workflow["jobs"]["night"]["strategy"]["matrix"]["shard"]
    assert len(shards) == workflow["env"]["SHARDS"], shards
    # Naming the engines replaces the default ones.
    engines, = re.findall(r"--engines (\S+)", WORKFLOW.read_text())
    assert {table.STRATEGIES, table.NODE} <= set(engines.split(",")), engines
    with tempfile.TemporaryDirectory() as folder:
        host = Host(pathlib.Path(folder), workflow)
        for shard in shards[:2]:
            assert NO_STORE in host.job("night", shard=shard)
        host.job("morning")
        assert NO_STORE not in host.job("change")
        caches = list(host.folder.glob("caches/*"))
        assert [path.name for path in caches] == ["campaigns-71-2"], caches
        assert len(Store(caches[0]).runs()) == 2
        kept = host.folder / "artefacts/merged-store"
        assert Store(kept).runs() == Store(caches[0]).runs()
        host.run_id = "72"
        assert NO_STORE not in host.job("night", shard=shards[0])
        store = Store(host.folder / "artefacts/store-1")
        assert len(store.runs()) == 3 and not list(doubled(store))
        reports = {path.name for path in
                   host.folder.glob("artefacts/report/*")}
        assert "report.html" in reports, reports
        assert host.summary.read_text().count("## Passed") == 2
        # Only one shard of this night uploads its store.
        shutil.rmtree(host.folder / "artefacts/store-2")
        host.job("morning", until="merge")
        assert len(Store(host.folder / "morning-72/out/campaign").runs()) == 3
        check_pull_requests(host)
        check_parts(host)
        check_release(host)
    print("all workflow tests passed")


if __name__ == "__main__":
    sys.exit(main())

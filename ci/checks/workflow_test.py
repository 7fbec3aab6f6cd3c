"""The workflows for GitHub's CI do what they
should: all their steps run here, job after job, with programs that stand for
Bazel's and folders for caches and artefacts."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

import yaml

from ci.checks import nightly
from ci.packaging.installed import version_of
from harness.campaign.engines import table, targets
from harness.campaign.merge import doubled
from harness.campaign.store import Store
from harness.campaign.tests import fake_fuzzer, fake_raftproof
from harness.support.paths import ROOT
from harness.support.toolchain import tool

WORKFLOW = ROOT / ".github/workflows/campaigns.yml"
CHECKS = ROOT / ".github/workflows/checks.yml"
RELEASE = ROOT / ".github/workflows/release.yml"
SAMPLE = ROOT / "ci/packaging/campaign-workflow.yml"
PARTS = ROOT / ".github/workflows/nightly.yml"
BAZEL = """#!/bin/sh
case "$*" in
  "info --config=cover "*) echo "{folder}/covered" ;;
  info*) echo "{folder}/built" ;;
esac
"""
# Stands for all programs whose lines are counted.
COUNTED = """#include <cstring>
#include <iostream>
int main(int, char** words) {
  if (!words[1]) return 1;
  if (!strcmp(words[1], "explain")) {
    std::cout << R"({"strategies": [{"name": "calm"}], "program": {"options": {}}})";
  }
}
"""
# It lists the real parts, and writes files like those of the part `package`.
NIGHTLY = f"""#!/bin/sh -e
"{ROOT}/ci/nightly" --only "$2" --list
[ -z "$3" ] || exit 0
test "$(micromamba)" = "from the action"
mkdir -p out/package
touch out/package/raftproof_{version_of(ROOT)}_amd64.deb
"""
# Stands in for .ci/run: it counts its runs in Bazel's cache.
CHECK = """#!/bin/sh -e
test "$(micromamba)" = "from the action"
cache=$(sed 's/.*--disk_cache=//; s/ .*//' .bazelrc.user)
echo >>"$cache/runs"
echo "run $(wc -l <"$cache/runs")"
"""
# Stands in for an installed program: its campaign adds a line to the store.
SAMPLE_PROGRAM = """#!/bin/sh -e
mkdir -p store report
case "$2" in
  report) ;;
  trace) echo "$*" >>store/log ;;
  *) echo "night $GITHUB_RUN_ID" >>store/log ;;
esac
"""
NO_STORE = "No campaign store was restored"
EXPRESSION = re.compile(r"\$\{\{ (\S+) \}\}")


def holds(condition, values, has_failed):
    """A step's `if`, which may be a conjunction of calls, comparisons and values."""
    def is_true(term):
        name, *comparison = term.split()
        if name in ("always()", "failure()"):
            return name == "always()" or has_failed
        if comparison:
            return (str(values.get(name, "")) == comparison[1].strip("'")) == (comparison[0] == "==")
        return bool(values.get(name.lstrip("!"))) != name.startswith("!")

    return ("()" in condition or not has_failed) and all(map(is_true, filter(None, condition.split(" && "))))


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
        self.values = {}  # Of expressions.
        self.cache_is_down = False
        for name in ("bin", "home", "caches", "artefacts"):
            (folder / name).mkdir()
        self.write("bin/bazel", BAZEL.format(folder=folder))
        self.write("bin/apt-get", '#!/bin/sh\necho apt-get "$@"\n')
        self.write("bin/date", "#!/bin/sh\necho one-week\n")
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
        subprocess.run((tool("clang++"), "-fprofile-instr-generate",
                        "-fcoverage-mapping", "raft/counted.cc", "-o",
                        "bin/counted"), cwd=self.folder, check=True)
        for label in ["//harness:raftproof", "//harness:campaign_raftproof", "//harness:raftproof_server",
                      *targets.targets().values()]:
            name = label[2:].replace(":", "/")
            for folder in ("built", "covered"):
                (self.folder / folder / name).parent.mkdir(parents=True,
                                                           exist_ok=True)
            if name.endswith("_fuzz"):
                fake_fuzzer.write(self.folder / "built" / name)
            else:
                fake_raftproof.write(self.folder / "built" / name, explores=True)
            os.symlink(self.folder / "bin/counted",
                       self.folder / "covered" / name)

    def make_origin(self):
        """A repository with the tree as it is, and a change upon it."""
        files = subprocess.run(
            ("git", "-C", ROOT, "ls-files", "-zco", "--exclude-standard"),
            stdout=subprocess.PIPE, check=True).stdout.decode().split("\0")
        for name in filter(None, files):
            # Every job clones it, and none compiles or replays anything.
            if name.endswith((".cc", ".h")) and not name.startswith(
                    ("invariants/", "raft/raw_node")) or name.startswith(
                        ("corpus/bugs/", "corpus/compat/", "corpus/traces/", "corpus/histories/")):
                continue
            if name.startswith("corpus/fuzz/") and (self.origin / name).parent.exists():
                continue
            if (ROOT / name).is_file():
                to = self.origin / name
                to.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy2(ROOT / name, to)
        self.write("origin/ci/nightly", NIGHTLY)
        self.write("origin/.ci/run", CHECK)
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
                  "github.sha": self.run_id, **self.values,
                  **{f"matrix.{key}": value for key, value in matrix.items()}}
        return EXPRESSION.sub(lambda found: str(values[found[1]]), str(text))

    def use(self, work, action, options):
        """What the actions do, with folders here. Returns the key of a restored cache."""
        name = action.split("@")[0].removeprefix("actions/")
        path = work / options["path"] if "path" in options else None
        if name == "checkout":
            subprocess.run(("git", "clone", "-q", self.origin, work),
                           check=True)
        elif name == "mamba-org/setup-micromamba":
            self.write(work / options["micromamba-binary-path"],
                       "#!/bin/sh\necho from the action\n")
        elif name in ("cache", "cache/restore"):
            found = sorted(self.folder.glob(
                f"caches/{options['restore-keys']}*"))
            if found and not self.cache_is_down:
                shutil.copytree(found[-1], path, dirs_exist_ok=True)
                return found[-1].name
        elif name == "cache/save":
            shutil.copytree(path, self.folder / "caches" / options["key"],
                            dirs_exist_ok=True)
        elif name == "upload-artifact" and path.exists():
            shutil.copytree(path, self.folder / "artefacts" / options["name"],
                            dirs_exist_ok=True)
        elif name == "download-artifact":
            pattern = options.get("pattern") or options["name"]
            found = list(self.folder.glob(f"artefacts/{pattern}"))
            for one in found:
                shutil.copytree(one, path / one.name if found[1:] else path)
        return ""

    def steps(self, name, matrix):
        """Those of a job, with the steps of our own actions."""
        last = []
        for step in self.workflow["jobs"][name]["steps"]:
            if step.get("uses", "").startswith("./"):
                self.values |= {f"inputs.{key}": self.value(value, matrix)
                                for key, value in step["with"].items()}
                action = yaml.safe_load((ROOT / step["uses"] / "action.yml").read_text())
                yield from action["runs"]["steps"]
                last += [one | {"uses": "cache/save"} for one in action["runs"]["steps"]
                         if one.get("uses", "").startswith("actions/cache@")]
            else:
                yield step
        yield from last

    def job(self, name, /, until=None, codes=(), **matrix):
        """Runs its steps in order. Those that fail must have these exit codes. Returns the output."""
        output, failures = "", []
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
        paths, outputs = self.folder / "paths", self.folder / "outputs"
        env |= {"GITHUB_PATH": str(paths), "GITHUB_OUTPUT": str(outputs)}
        for step in self.steps(name, matrix):
            paths.write_text("")
            outputs.write_text("")
            outcome = f"steps.{step.get('id')}.outcome"
            self.values[outcome] = "skipped"
            if not holds(step.get("if", ""), self.values, bool(failures)):
                continue
            if "uses" in step:
                self.values[f"steps.{step.get('id')}.outputs.cache-matched-key"] = self.use(work, step["uses"], {
                    key: self.value(value, matrix)
                    for key, value in step.get("with", {}).items()})
                continue
            script = self.value(step["run"], matrix)
            check_shell(script)
            more = {key: self.value(value, matrix)
                    for key, value in step.get("env", {}).items()}
            done = subprocess.run(
                ("sh", "-e", "-c", script), text=True,
                env={**env, **more, "SDKS": str(self.folder / "sdks")},
                cwd=work if work.exists() else self.folder,
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT)
            failures += [done.returncode] * (done.returncode != 0)
            assert failures == list(codes[:len(failures)]), f"{name}: {step}:\n{done.stdout[-4000:]}"
            self.values[outcome] = "failure" if done.returncode else "success"
            output += done.stdout
            env["PATH"] = ":".join([*paths.read_text().split(), env["PATH"]])
            self.values |= (f"steps.{step['id']}.outputs.{line}".split("=", 1)
                            for line in outputs.read_text().splitlines())
            if until and step.get("id") == until:
                break
        assert failures == list(codes), f"{name}: {output[-4000:]}"
        return output


def check_outage(host, shard):
    """A night without the last store keeps none."""
    shutil.rmtree(host.folder / "artefacts")
    before = sorted(host.folder.glob("caches/campaigns-*"))
    host.run_id, host.cache_is_down = "75", True
    assert f"::error::{NO_STORE}" in host.job("night", codes=(1,), shard=shard)
    host.cache_is_down = False
    host.job("morning", codes=(2, 3))
    assert sorted(host.folder.glob("caches/campaigns-*")) == before


def check_sample(host):
    """The manual's workflow keeps its store through an outage of the cache."""
    host.workflow = yaml.safe_load(SAMPLE.read_text())
    job = host.workflow["jobs"]["campaign"]
    job["steps"] = [step for step in job["steps"] if step.get("name") != "Install Raftproof"]
    host.write("bin/raftproof", SAMPLE_PROGRAM)

    def night(number, codes=(), is_down=False, **inputs):
        host.run_id, host.cache_is_down = f"8{number}", is_down
        host.values = {"github.run_number": number, **{f"inputs.{key}": value for key, value in inputs.items()}}
        host.job("campaign", codes=codes)
        return (max(host.folder.glob("caches/raftproof-*")) / "log").read_text()

    assert night(1) == night(2, (1,), is_down=True) == "night 81\n"
    assert night(3) == "night 81\nnight 83\n"
    assert night(4, retire="a; b").endswith("--retire -- a; b\nnight 84\n")
    assert night(5, is_down=True, new_store=True) == "night 85\n"


def check_pull_requests(host):
    """Each pull request runs .ci/run once, with the build of an earlier run."""
    host.workflow = workflow = yaml.safe_load(CHECKS.read_text())
    assert "pull_request" in workflow[True]
    for host.run_id in ("1", "2"):
        assert host.job(*workflow["jobs"]).endswith(f"run {host.run_id}\n")


def check_parts(host):
    """The schedules run each part once."""
    host.workflow = yaml.safe_load(PARTS.read_text())
    for host.run_id, when in zip(nightly.TIERS, host.workflow[True]["schedule"], strict=True):
        host.values = {"inputs.tier": "", "github.event.schedule": when["cron"]}
        host.job("list")
        rows = {row["name"]: row
                for row in json.loads(host.values["steps.list.outputs.parts"])}
        assert rows.keys() == nightly.TIERS[host.run_id].keys(), rows
    host.write("sdks/android/sdk/tool", "")
    output = host.job("part", **rows["package"] | {"packages": "afl++"})
    assert re.search(r"apt-get install .* afl\+\+$", output, re.M)
    assert not os.listdir(host.folder / "sdks/android")


def check_release(host):
    """A tag yields the packages of check_parts, but only if it names their version."""
    host.workflow = yaml.safe_load(RELEASE.read_text())
    version = version_of(ROOT)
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
        "SHA256SUMS", f"raftproof_{version}_amd64.deb"]


def main():
    workflow = yaml.safe_load(WORKFLOW.read_text())
    shards = workflow["jobs"]["night"]["strategy"]["matrix"]["shard"]
    assert len(shards) == workflow["env"]["SHARDS"], shards
    # Naming the engines replaces the default ones.
    engines, = re.findall(r"--engines (\S+)", WORKFLOW.read_text())
    assert engines == table.ALL, engines
    with tempfile.TemporaryDirectory() as folder:
        host = Host(pathlib.Path(folder), workflow)
        host.values["inputs.new_store"] = True
        for shard in shards[:2]:
            host.job("night", shard=shard)
        host.values["inputs.new_store"] = False
        host.job("morning", codes=(3,))
        assert host.summary.read_text().startswith("## Inconclusive: only 2 of 4 shards")
        host.run_id = "70"
        assert NO_STORE not in host.job("change")
        caches = list(host.folder.glob("caches/campaigns-*"))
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
        assert host.summary.read_text().count("## Passed") == 1  # The pull request.
        # Only one shard of this night uploads its store.
        shutil.rmtree(host.folder / "artefacts/store-2")
        host.job("morning", until="merge")
        assert len(Store(host.folder / "morning-72/out/campaign").runs()) == 3
        check_outage(host, shards[0])
        check_pull_requests(host)
        check_parts(host)
        check_release(host)
        check_sample(host)
    print("all workflow tests passed")


if __name__ == "__main__":
    sys.exit(main())

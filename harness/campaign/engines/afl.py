"""AFL++ on the same targets, where it is installed. Debian's compiles with a
clang that is too old for them; so clang-19 counts edges as it does, and its
runtime is linked (ci/oss-fuzz/build.sh, as OSS-Fuzz would)."""

import math
import re
import shutil

from harness.campaign import records
from harness.campaign.engines.engine import Engine, Fell, Outcome, last_words
from harness.campaign.engines.fuzzers import signature_of
from harness.campaign.engines.targets import target_of
from harness.campaign.store import Refused
from harness.support import oss_fuzz
from harness.support.paths import ROOT
from harness.support.ran import call

SUFFIX = "-afl"  # Ends its engines' names.
FLAGS = "-O2 -g -fsanitize-coverage=trace-pc-guard"
RUNTIME = "/usr/lib/afl/libAFLDriver.a /usr/lib/afl/afl-compiler-rt.o"
BUILT = ROOT / "out/afl"
ENVIRONMENT = {"AFL_NO_UI": "1", "AFL_NO_AFFINITY": "1",
               "AFL_SKIP_CPUFREQ": "1",
               "AFL_I_DONT_CARE_ABOUT_MISSING_CRASHES": "1"}
STATISTIC = re.compile(r"^(\w+) *: (\d+)", re.M)


def build(names):
    """Builds the engines of these names. Returns their programs by name. Raises
    Refused."""
    if not names:
        return {}
    if not shutil.which("afl-fuzz"):
        raise Refused("AFL++ is not installed: apt-get install afl++")
    targets = [target_of(name) for name in names]
    # What was compiled of other sources must not stay.
    shutil.rmtree(BUILT, ignore_errors=True)
    try:
        out = oss_fuzz.build(BUILT, FLAGS, RUNTIME, targets)
    except oss_fuzz.Unbuilt as unbuilt:
        raise Refused(f"the AFL++ build failed: {unbuilt}")
    return {name: out / target for name, target in zip(names, targets)}


class Afl(Engine):
    environment = ENVIRONMENT

    def __init__(self, name, binary, store):
        self.name, self.binary, self.store = name, binary, store
        self.target = target_of(name)

    def inputs(self, folder):
        """All inputs in one folder, as AFL++ wants them: it follows no link."""
        folder.mkdir()
        for known in (self.store.path / "corpus" / self.target,
                      ROOT / "corpus/fuzz" / self.target.removesuffix("_fuzz")):
            for path in records.files_in(known):
                shutil.copyfile(path, folder / path.name)
        return folder

    def command(self, budget, folder):
        return ["afl-fuzz", "-i", str(self.inputs(folder / "in")), "-o",
                str(folder / f"afl-{self.target}"),
                "-V", str(math.ceil(budget.seconds)),
                "-s", str(budget.small_seed()), "-t", "5000+", "-m", "none",
                "--", str(self.binary)]

    def outcome(self, budget, folder, ran):
        found = folder / f"afl-{self.target}/default"
        end = budget.seeds[0] + 1
        if not (found / "fuzzer_stats").exists():
            words = last_words(ran)
            return Outcome(end=end, died=words, falls=[Fell(
                f"{self.name}: ended with {ran.code}", "died", True,
                budget.seeds[0], self.name, words, replays=False)])
        count = {name: int(value) for name, value in STATISTIC.findall(
            (found / "fuzzer_stats").read_text())}
        new = count["corpus_found"]
        self.keep_new(found / "queue")
        return Outcome(
            runs=count["execs_done"], end=end, new=new,
            falls=[self.fell(path) for path in found.glob("crashes/id*")])

    def keep_new(self, folder):
        for path in folder.glob("id*"):
            if ",orig:" not in path.name:
                self.store.add_input(self.target, path.read_bytes())

    def death(self, path):
        """The signature and the last words of a run with an input."""
        ran = call(self.binary, path, seconds=60)
        if not ran.code:
            return None, ""
        return signature_of(self.target, ran.errors), ran.errors[-4000:]

    def falls_with(self, path):
        return self.fell(path) if self.death(path)[0] else None

    def fell(self, path):
        signature, words = self.death(path)
        return Fell(signature or f"{self.target}: falls now and then", "input",
                    True, 0, f"{self.binary.name} FILE", words, exhibit=path)

    def shortened(self, path, signature, out):
        """AFL++ has found a short one, or nobody makes it shorter."""
        return path.read_bytes()

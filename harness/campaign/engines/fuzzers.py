"""Fuzz targets as engines: libFuzzer on one input folder per target, in slices.

New inputs incubate in the store until inputs.py has replayed them. What fell is
known by its target, how it died, and the first three places in our code; what
falls under a schedule is known as any other fall of a schedule.
"""

import configparser
import math
import os
import re
import signal
import tempfile

from harness.campaign.engines import message_keys
from harness.campaign.engines.engine import (Engine, Fell, Outcome, fell_in,
                                             last_words)
from harness.campaign.engines.libfuzzer_log import figures_of
from harness.campaign.engines.stored_corpus import StoredCorpus
from harness.campaign.engines.targets import runs_clusters, runs_the_core, target_of
from harness.support import fuzz_coverage
from harness.support.formatting import abridged
from harness.support.paths import ROOT
from harness.support.ran import call

SUPPRESSIONS = ROOT / "harness/campaign/engines/leak_suppressions.txt"
ENVIRONMENT = {
    "LSAN_OPTIONS": f'suppressions="{SUPPRESSIONS}":print_suppressions=0',
    "ASAN_OPTIONS": "malloc_context_size=6",
    "UBSAN_OPTIONS": "print_stacktrace=1",
}
TIMEOUT_SECONDS = 30  # For one input.
MEMORY_MB = 2048
INTERRUPTED = 72      # The exit code of libFuzzer that was asked to end.
SHORTEN_SECONDS = 20
TIMING_SECONDS = 10
CLUSTER_SLICE_SECONDS_MIN = 5
LIMITS = ("-timeout=", "-rss_limit_mb=", "-malloc_limit_mb=")

FRAME = re.compile(r"^\s*#\d+ 0x[0-9a-f]+ in (.+?) (\S+?):\d+", re.M)
KINDS = (  # The first that fits says how it died.
    (re.compile(r"ERROR: AddressSanitizer: ([\w-]+)"), None),
    (re.compile(r"ERROR: LeakSanitizer"), "leak"),
    (re.compile(r"runtime error: (.+)"), None),
    (re.compile(r"ERROR: libFuzzer: ([\w-]+)"), None),
)
# What a check says before it ends a target: RAFT_CHECK, and those of targets.
CHECK = re.compile(r"^(?:  what\(\): +|\w+_fuzz: )(.+)", re.M)
# The first and the last line of a report of libFuzzer or a sanitizer.
REPORT = re.compile(r"^.*(?:ERROR: (?:libFuzzer|\w+Sanitizer)|: runtime error: )", re.M)
SUMMARY = re.compile(r"^SUMMARY: .*", re.M)
CHATTER = re.compile(r"^(?:INFO: |Running: |Executed |Dictionary: |so far |searched \d|replayed \d|=+$).*\n", re.M)
OUTER_FRAME = re.compile(r"^ +#\d{2,} .*\n", re.M)
OWN_WORDS_MAX, FRAME_MAX = 2000, 300  # Characters.
REPORT_LINES_MAX = 50
NUMBER = re.compile(r"0x[0-9a-f]+|\d+")
OURS = re.compile(r"(?:^|/)((?:raft|harness|invariants)/\S+)$")


def kind_of(errors):
    for pattern, name in KINDS:
        if found := pattern.search(errors):
            return name or NUMBER.sub("#", found[1].split(" in type")[0])
    return "deadly"  # As libFuzzer calls a signal: AFL++ says nothing.


def frames_of(errors):
    """The first three functions of our code in the stack, without what checks
    and what calls the target."""
    found = []
    for function, path in FRAME.findall(errors):
        ours = OURS.search(path)
        name = function.replace("(anonymous namespace)::", "").split("(")[0]
        if ours and "base/check" not in path and name not in found:
            found.append(name)
    return [name for name in found if "LLVMFuzzer" not in name][:3]


def check_of(errors):
    """What the check said that ended it, if one did, without what the input had
    there. A check that is in the table of messages is named by its key."""
    return [message_keys.key_of_check(said, message_keys.current_table()) or
            re.sub(r"\d+", "#", said.split(": ")[0])
            for said in CHECK.findall(errors)[-1:]]


def signature_of(target, errors):
    """What makes two deaths of a target the same. Without sanitizers there is no
    stack."""
    said = [kind_of(errors), *(frames_of(errors) or check_of(errors))]
    return f"{target}: {' < '.join(said)}"


def cause_in(errors: str) -> str:
    """The part of a failed target's output that explains the failure: its own last
    words, and the report that follows them with 10 frames of each stack."""
    report = REPORT.search(errors)
    at = report.start() if report else len(errors)
    own = CHATTER.sub("", fuzz_coverage.PROGRESS.split(errors[:at])[-1])
    said = [*CHECK.finditer(own)]
    own = own[said[-1].start():][:OWN_WORDS_MAX] if said else own[-OWN_WORDS_MAX:]
    summary = SUMMARY.search(errors, at)
    stacks = OUTER_FRAME.sub("", errors[at:summary.start() if summary else None]).split("\n")[:REPORT_LINES_MAX]
    lines = [own.strip("\n"), *(abridged(line, FRAME_MAX) for line in stacks),
             summary[0] if summary else ""]
    return "\n".join(filter(None, lines))


def flags_of(name, folder=ROOT / "ci/oss-fuzz"):
    """The dictionary and the options of a target, which OSS-Fuzz gets, too."""
    words = folder / f"{name.removesuffix('_fuzz')}.dict"
    flags = [f"-dict={words}"] if words.exists() else []
    if runs_clusters(name):
        parser = configparser.ConfigParser()
        parser.read_string((folder / "cluster.options").read_text())
        flags += [f"-{key}={value}" for key, value in parser["libfuzzer"].items()]
    return flags


class Fuzzer(Engine):
    """`flags` are libFuzzer's, whoever wrote them. Without a store it keeps no
    inputs, and without `seeds` it starts from an empty corpus."""
    environment = ENVIRONMENT
    stop_signal = signal.SIGUSR1
    starts_slowly = True  # Each slice replays a part of the corpus.

    def __init__(self, name, binary, store, program, flags=()):
        self.name, self.binary, self.store = name, binary, store
        self.target = target_of(name)
        self.program, self.flags = program, [*flags_of(self.target), *flags]
        self.limits = [f"-timeout={TIMEOUT_SECONDS}", *(
            flag for flag in self.flags if flag.startswith(LIMITS))]
        self.seeds = ROOT / "corpus/fuzz" / self.target.removesuffix("_fuzz")
        self.stored = store and StoredCorpus(
            store, self.target, runs_clusters(self.target),
            lambda paths: self.call(*self.limits, *paths, seconds=TIMING_SECONDS).seconds)
        if runs_clusters(self.target):
            self.shortest_seconds = CLUSTER_SLICE_SECONDS_MIN
            # Its own defaults record only short stacks of allocations.
            self.environment = {**ENVIRONMENT, "ASAN_OPTIONS": ""}

    def corpus(self, budget, folder):
        """The arguments that name its inputs."""
        if self.stored:
            return self.stored.arguments(budget, folder, self.seeds)
        if not self.seeds:
            return []
        # libFuzzer would write every new input into a folder, which takes
        # longer than running the input.
        listed = folder / "inputs"
        listed.write_text(",".join(map(str, sorted(self.seeds.iterdir()))))
        return [f"-seed_inputs=@{listed}"]

    def command(self, budget, folder):
        return [str(self.binary), f"-seed={budget.small_seed()}",
                f"-max_total_time={math.ceil(budget.seconds)}",
                f"-timeout={TIMEOUT_SECONDS}", f"-rss_limit_mb={MEMORY_MB}",
                "-print_final_stats=1", f"-artifact_prefix={folder}/fell-"
                f"{self.target}-", *self.flags, *self.corpus(budget, folder)]

    def outcome(self, budget, folder, ran):
        errors, code = ran.errors, ran.code
        figures = figures_of(errors)
        new = self.keep_inputs(budget, folder, figures)
        outcome = Outcome(
            runs=figures.runs, actions=figures.actions, replays=figures.replays,
            edges=figures.edges, end=budget.seeds[0] + 1, new=new)
        fallen = sorted(folder.glob(f"fell-{self.target}-*"))
        if fallen:
            outcome.falls = [self.fell(path, self.full_report(path, errors))
                             for path in fallen]
        elif code not in (0, INTERRUPTED):
            outcome.died = f"exit code {ran.code}\n{last_words(ran)}"
            outcome.falls = [Fell(f"{self.name}: ended with {ran.code}", "died",
                                  True, budget.seeds[0], self.name,
                                  outcome.died, replays=False)]
        elif fuzz_coverage.lacks_coverage(code, errors):
            outcome.died = f"{fuzz_coverage.NO_COVERAGE}\n{last_words(ran)}"
            outcome.falls = [Fell(f"{self.name}: no coverage", "died", True,
                                  budget.seeds[0], self.name, outcome.died,
                                  replays=False)]
        return outcome

    def keep_inputs(self, budget, folder, figures):
        """Stores the new inputs, and quarantines a stored one that failed.
        Returns the number of new features."""
        # libFuzzer writes them beside what falls, and goes on.
        for path in folder.glob(f"fell-{self.target}-slow-unit-*"):
            path.rename(self.stored.new_inputs(folder) / path.name)
        new = self.stored.keep_new(budget, folder, figures)
        for path in folder.glob(f"fell-{self.target}-*"):
            self.store.quarantine(self.target, path.read_bytes())
        return new

    def full_report(self, path, errors):
        """The report of a failure, with longer stacks of allocations."""
        if runs_clusters(self.target) and "Sanitizer" in errors:
            if (ran := self.replay(path)).code:
                return ran.errors
        return errors

    def fell(self, path, errors):
        """The trace beside an input is preferred, because it does not depend on the
        strategies' version. A crash or a hang leaves none."""
        shown = sorted(path.parent.glob("*-fuzz.textproto"))
        # `raftproof` takes every input without segments for one of the core.
        if runs_the_core(self.target) or (
                runs_clusters(self.target) and
                path.read_bytes().startswith(b"raftproof-schedule")):
            shown.append(path)
        for file in shown if self.program else ():
            if fell := fell_in(self.program, file):
                return fell
        return Fell(signature_of(self.target, errors), "input", True, 0,
                    f"{self.name} FILE", cause_in(errors), exhibit=path)

    def shortened(self, path, signature, out):
        """The bytes of a shorter input that falls in the same way, or its own.
        `out` is a file that may be written."""
        self.call("-minimize_crash=1", f"-exact_artifact_path={out}",
                  f"-max_total_time={SHORTEN_SECONDS}", *self.limits, path,
                  seconds=2 * SHORTEN_SECONDS)
        same = out.exists() and self.signature_under(out) == signature
        return (out if same else path).read_bytes()

    def call(self, *words, seconds):
        """Paths must be absolute: a target that fails writes into its directory."""
        with tempfile.TemporaryDirectory() as folder:
            return call(os.path.abspath(self.binary), *words, seconds=seconds,
                        cwd=folder, environment=ENVIRONMENT)

    def replay(self, path):
        return self.call(*self.limits, path, seconds=2 * TIMEOUT_SECONDS)

    def falls_with(self, path):
        ran = self.replay(path)
        return self.fell(path, ran.errors) if ran.code else None

    def signature_under(self, path):
        """What falls under an input now; None if nothing does."""
        ran = self.replay(path)
        return signature_of(self.target, ran.errors) if ran.code else None


class CorpusReplay(Fuzzer):
    """A fuzz target that was built without libFuzzer: it replays its corpus."""

    def command(self, budget, folder):
        folders = self.store.path / "corpus" / self.target, self.seeds
        return [str(self.binary),
                *(str(path) for path in folders if path.is_dir())]

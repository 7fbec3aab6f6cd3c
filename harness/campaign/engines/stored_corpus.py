"""A fuzz target's inputs in the store: which a slice replays, and which it adds."""

import array
import pathlib
import random
from collections.abc import Callable

from harness.campaign import records
from harness.campaign.engines.engine import Budget
from harness.campaign.engines.libfuzzer_log import Figures
from harness.campaign.store import Store

REPLAY_SHARE = 0.15  # Of a slice's time.
CLUSTER_INPUTS_PER_SECOND = 500  # More than those targets can replay.
SAMPLE_MIN = 20
# Stored inputs are the rare ones, and take longer than the average run.
STORED_INPUT_COST = 2


def features_in(path: pathlib.Path) -> set[int]:
    """Reads a file of libFuzzer's -features_dir. A kill may have cut or lost it."""
    data = path.read_bytes() if path.exists() else b""
    return set(array.array("I", data[:len(data) // 4 * 4]))


class StoredCorpus:
    """Serves one build of the target, because features are numbered by build."""

    def __init__(self, store: Store, target: str, limits_itself: bool,
                 seconds_of: Callable[[list[pathlib.Path]], float]) -> None:
        """`limits_itself`: the target ends its replays in time with --replay-ms.
        Otherwise `seconds_of` times a few replays before the first slice."""
        self.store, self.target, self.limits_itself = store, target, limits_itself
        self.seconds_of = seconds_of
        self.inputs_per_second: float = CLUSTER_INPUTS_PER_SECOND if limits_itself else 0
        self.stored_features: set[int] = set()  # As far as slices have shown them.
        self.offered: dict[pathlib.Path, int] = {}  # All inputs, by a slice's folder.
        self.has_run = False  # Whether a slice has ended.

    def new_inputs(self, folder: pathlib.Path) -> pathlib.Path:
        return folder / f"new-{self.target}"

    def arguments(self, budget: Budget, folder: pathlib.Path,
                  seeds: pathlib.Path) -> list[str]:
        """Prepares a slice's folder. The slice gets a random sample, and `seeds`.
        After the first slice, seeds that take too long are sampled too."""
        new, sample, features = self.new_inputs(folder), folder / "sample", folder / "features"
        for made in (new, sample, features):
            made.mkdir()
        stored = list({
            path.name: path for part in ("incubating", "corpus")
            for path in records.files_in(self.store.path / part / self.target)}.values())
        seed_files = records.files_in(seeds)
        self.offered[folder] = len(stored) + len(seed_files)
        seconds, draw = REPLAY_SHARE * budget.seconds, random.Random(budget.small_seed())
        if not self.inputs_per_second and len(stored) > SAMPLE_MIN:
            self.inputs_per_second = SAMPLE_MIN / self.seconds_of(draw.sample(stored, SAMPLE_MIN))
        count = max(int(seconds * self.inputs_per_second), SAMPLE_MIN)
        folders = [new, sample, seeds]
        if self.has_run and not self.limits_itself and len(seed_files) > count:
            stored = list({path.name: path for path in (*stored, *seed_files)}.values())
            folders.remove(seeds)
        for path in draw.sample(stored, min(count, len(stored))):
            (sample / path.name).symlink_to(path)
        # By default libFuzzer would always begin with the same, shortest inputs.
        limit = ["-prefer_small=0", f"--replay-ms={max(round(1000 * seconds), 1)}"]
        return [*(limit if self.limits_itself else ()), "-reload=0",
                f"-features_dir={features}", *map(str, folders)]

    def keep_new(self, budget: Budget, folder: pathlib.Path, figures: Figures) -> int:
        """Stores a slice's inputs. Returns the number of new features.

        A slice that replayed only a part rediscovers features of the rest. An
        input is dropped if earlier slices have shown all that it added.
        """
        self.has_run = True
        is_partial = figures.replays < self.offered.pop(folder)
        known = self.stored_features if is_partial else set()
        rediscovered = 0
        for path in self.new_inputs(folder).iterdir():
            added = features_in(folder / "features" / path.name)
            rediscovered += len(added & known)
            if not added or added - known:
                self.store.add_input(self.target, path.read_bytes())
        self.stored_features.update(*map(features_in, (folder / "features").iterdir()))
        if not self.limits_itself:
            self.inputs_per_second = ((figures.replays + figures.runs) /
                                      (budget.seconds + 1) / STORED_INPUT_COST)
        return max(figures.features - figures.features_before - rediscovered, 0)

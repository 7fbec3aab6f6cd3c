"""The fuzz targets of the project, and which of them are built."""

import re

from harness.campaign import build, falls
from harness.support.paths import ROOT

# Not the links to what Bazel builds, which changes meanwhile.
HOUSES = ("raft", "harness", "invariants")
FAST = "-fast"  # Ends the name of a target without sanitizers.
CONFIGS = {"": "--config=fuzz", FAST: "--config=fuzz-fast"}
TARGET = re.compile(r'^fuzz_target\(\s*name = "(\w+)"', re.M)


def target_of(engine):
    """What an engine runs, with or without sanitizers or under AFL++: inputs
    and falls of one target are the same to all of them."""
    return engine.partition("-")[0]


def replayer_of(record):
    """The engine whose build sees an input fall as it did when it was found."""
    name = falls.sample(record)["engine"]
    # AFL++'s own build has no stack either.
    return name if name == target_of(name) else target_of(name) + FAST


def targets():
    """Their labels, by name."""
    found = {}
    for file in sorted(path for house in HOUSES
                       for path in (ROOT / house).rglob("BUILD.bazel")):
        folder = file.parent.relative_to(ROOT)
        for name in TARGET.findall(file.read_text()):
            found[name] = f"//{folder}:{name}"
    return found


def config_of(engine):
    return CONFIGS[FAST if engine.endswith(FAST) else ""]


def newest_source():
    """When any of the sources changed last."""
    return max(path.stat().st_mtime for house in HOUSES
               for path in (ROOT / house).rglob("*")
               if path.suffix in (".h", ".cc", ".proto"))


def built_already(labels):
    """The programs of those targets that are as the sources are, by the names
    of engines."""
    changed, found = newest_source(), {}
    for ending, config in CONFIGS.items():
        for name, path in zip(labels, build.programs(config,
                                                     *labels.values())):
            if path.exists() and path.stat().st_mtime > changed:
                found[name + ending] = path
    return found


def build_them(names, labels):
    """Builds the engines of these names. Returns their programs by name."""
    found = {}
    for ending, config in CONFIGS.items():
        wanted = [name for name in names if name.endswith(FAST) == bool(ending)]
        chosen = [labels[name.removesuffix(FAST)] for name in wanted]
        if chosen:
            found.update(zip(wanted, build.built(config, *chosen)))
    return found

"""The fuzz targets of the project, and which of them are built."""

import ast
import dataclasses
import functools

from harness.campaign import build
from harness.support.paths import ROOT

# Not the links to what Bazel builds, which changes meanwhile.
HOUSES = ("raft", "harness", "invariants")
FAST = "-fast"  # Ends the name of a target without sanitizers.
COMPONENT, CORE_CLUSTER = "component", "core_cluster"  # See ci/bazel/fuzz.bzl.


@dataclasses.dataclass(frozen=True)
class Declared:
    """The attributes of a `fuzz_target` rule."""
    label: str
    kind: str
    checks: str


def target_of(engine):
    """What an engine runs, with or without sanitizers or under AFL++: inputs
    and falls of one target are the same to all of them."""
    return engine.partition("-")[0]


def replayer_of(name):
    """The engine whose build sees an input fall as this one did."""
    # AFL++'s own build has no stack either.
    return name if name == target_of(name) else target_of(name) + FAST


def rules_in(build_file: str) -> list[dict[str, str]]:
    """The constant attributes of each `fuzz_target`."""
    if "\nfuzz_target(" not in build_file:
        return []
    return [{word.arg: word.value.value for word in call.keywords
             if word.arg and isinstance(word.value, ast.Constant)}
            for call in ast.walk(ast.parse(build_file))
            if isinstance(call, ast.Call) and ast.unparse(call.func) == "fuzz_target"]


@functools.cache
def declared() -> dict[str, Declared]:
    """All targets, by name."""
    return {rule["name"]: Declared(f"//{file.parent.relative_to(ROOT)}:{rule['name']}",
                                   rule.get("kind", COMPONENT), rule.get("checks", ""))
            for file in sorted(path for house in HOUSES
                               for path in (ROOT / house).rglob("BUILD.bazel"))
            for rule in rules_in(file.read_text())}


def targets():
    """Their labels, by name."""
    return {name: target.label for name, target in declared().items()}


def kind_of(target: str) -> str:
    return declared()[target].kind if target in declared() else COMPONENT


def runs_clusters(target):
    return kind_of(target) != COMPONENT


def runs_the_core(target: str) -> bool:
    return kind_of(target) == CORE_CLUSTER


def config_of(engine):
    """The Bazel option for TARGET or TARGET-VARIANT, such as node_fuzz-fast."""
    target, dash, variant = engine.partition("-")
    return f"--config=fuzz{'-cluster' * runs_clusters(target)}{dash}{variant}"


def by_config(engines):
    groups = {}
    for engine in engines:
        groups.setdefault(config_of(engine), []).append(engine)
    return groups


def newest_source():
    """When any of the sources changed last."""
    return max(path.stat().st_mtime for house in HOUSES
               for path in (ROOT / house).rglob("*")
               if path.suffix in (".h", ".cc", ".proto"))


def built_already(labels):
    """The programs of those targets that are as the sources are, by the names
    of engines."""
    changed, found = newest_source(), {}
    for config, names in by_config(name + ending for ending in ("", FAST)
                                   for name in labels).items():
        for name, path in zip(names, build.programs(
                config, *(labels[target_of(name)] for name in names))):
            if path.exists() and path.stat().st_mtime > changed:
                found[name] = path
    return found


def build_them(names, labels):
    """Builds the engines of these names. Returns their programs by name."""
    found = {}
    for config, wanted in by_config(names).items():
        found.update(zip(wanted, build.built(
            config, *(labels[target_of(name)] for name in wanted))))
    return found

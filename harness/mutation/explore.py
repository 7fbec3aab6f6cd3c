"""Runs the model checker on the models in corpus/models/.

    no option             small/, node/ and large/
    --huge                those and huge/
    --bugs                bugs/
    corpus/models/small/joint.model

small/  Each model must have the number of states that its file specifies.
node/   Models of the threaded node.
large/  Explored up to the time and memory limits. After a complete search, the
        state count is written to the model's file.
huge/   As small/, with over 100 million states and up to 8 GB.
bugs/   Each model runs on its mutant, and must give the violation that its
        file specifies.

A complete search must reach the coverage goals that its file lists.

The last line is `N passed, N failed`. Exit codes: 0 all passed, 1 a model or
the build failed, 2 bad usage.
"""

import argparse
import math
import pathlib
import re
import subprocess
import sys

from harness.campaign.engines.models import COMPLETE, UNDECIDED, VIOLATION, end_of
from harness.mutation.mutant_programs import (LABEL, NoReport, Raftproof,
                                              raftproof_with)
from harness.mutation.planted_bugs import planted_bugs
from harness.support import building, children
from harness.support.paths import CACHE, ROOT

MODELS = ROOT / "corpus/models"
ROW = "{:<44} {:<11} {:>10} {:>11} {:>6} {:>8} {:>11}"


def models_in(*folders: str) -> list[pathlib.Path]:
    return [model for folder in folders
            for model in sorted((MODELS / folder).glob("*.model"))]


def header(model, name):
    """What a line `name=...` of the model says, or None."""
    found = re.search(rf"^{name}=(\w+)", model.read_text(), re.MULTILINE)
    return found and found[1]


def explore(program, model, options):
    """Returns the report, or None after saying why there is none."""
    try:
        report = program.report(
            "explore", model, "--jobs", options.jobs, "--for", options.time,
            "--memory", options.memory, "--out", CACHE / "explored",
            seconds=math.inf)
    except NoReport as error:
        print(f"{model}: {error}")
        return None
    print(ROW.format(str(model.relative_to(MODELS)),
                     end_of(report),
                     report["states"], report["transitions"],
                     report.get("actions", report["depth"]),
                     f"{report['seconds']:.1f}",
                     report["bytes"] // max(report["states"], 1)), flush=True)
    return report


def with_values(model: pathlib.Path, **values: int) -> str:
    """The text of the model with these lines replaced or added."""
    text = model.read_text().rstrip("\n") + "\n"
    for name, value in values.items():
        text, found = re.subn(rf"(?m)^{name}=.*", f"{name}={value}", text)
        text += "" if found else f"{name}={value}\n"
    return text


def check(model, report):
    """Yields what is not as it should be; writes down what large models have."""
    if end_of(report) == VIOLATION:
        yield (f"{model}: {report['violation']['invariant']} violated: "
               f"ci/raftproof replay {report['trace']}")
    large = model.parent.name == "large"
    if end_of(report) == UNDECIDED and not large:
        yield f"{model}: {report['reason']}"
    elif end_of(report) == UNDECIDED:
        print(f"  not fully explored: {report['reason']}", flush=True)
    if end_of(report) != COMPLETE:
        return
    if not header(model, "goals"):
        yield f"{model}: the file has no goals="
    for goal in report["missed_goals"]:
        yield f"{model}: the goal '{goal}' was not reached"
    said = header(model, "states")
    if said == str(report["states"]):
        return
    if large and not report["missed_goals"]:
        model.write_text(with_values(model, states=report["states"],
                                     semantics=report["semantics"]))
    else:
        yield f"{model}: expected {said} states, found {report['states']}"


def check_fall(model, report):
    """The same of a planted bug."""
    fell = report.get("violation", {}).get("invariant")
    if fell != header(model, "falls"):
        yield (f"{model}: expected a violation of {header(model, 'falls')}, "
               f"found {fell or 'none'}")
    elif str(report["actions"]) != header(model, "fall_depth"):
        yield (f"{model}: the counterexample has {report['actions']} actions, "
               f"expected {header(model, 'fall_depth')}")


def plain_program():
    return Raftproof(*building.build(LABEL, config=("--config=opt",)))


def explore_plain(models, options):
    """Yields what is wrong with each model."""
    program = plain_program()
    for model in models:
        report = explore(program, model, options)
        yield list(check(model, report)) if report else [f"{model}: no report"]


def explore_bugs(models, options):
    """The same of planted bugs."""
    bugs = planted_bugs(ROOT)
    names = [header(model, "bug") for model in models]
    mutants = raftproof_with([bugs[name] for name in names if name in bugs])
    for model, name in zip(models, names):
        if name not in mutants.programs:
            yield [f"{model}: {mutants.broken.get(name, f'unknown mutant {name}')}"]
            continue
        report = explore(mutants.programs[name], model, options)
        yield (list(check_fall(model, report)) if report
               else [f"{model}: no report"])


def parse_options():
    parser = argparse.ArgumentParser(
        prog="ci/lib/run_module.sh harness.mutation.explore",
        description=__doc__,
        formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("model", nargs="*", type=pathlib.Path,
                        help="model files (default: small/, node/, large/)")
    parser.add_argument("--bugs", action="store_true",
                        help="check the models in bugs/ on their mutants")
    parser.add_argument("--huge", action="store_true",
                        help="also check the models in huge/")
    parser.add_argument("--jobs", type=int, default=2, metavar="N",
                        help="number of threads (default: 2)")
    parser.add_argument("--for", dest="time", default="10m",
                        help="time limit per model (default: 10m)")
    parser.add_argument("--memory", default="8G", metavar="SIZE",
                        help="memory limit per model (default: 8G)")
    options = parser.parse_args()
    options.model = [model.resolve() for model in options.model]
    for model in options.model:
        if not model.is_file() or MODELS not in model.parents:
            parser.error(f"{model} is not a file under {MODELS}")
    return options


def main():
    options = parse_options()
    folders = ("bugs",) if options.bugs else ("small", "node", "large")
    if options.huge:
        folders += ("huge",)
    models = options.model or models_in(*folders)
    planted = [model for model in models if header(model, "bug")]
    plain = [model for model in models if model not in planted]
    subprocess.run([ROOT / "ci/setup", "--build"], check=True)
    print(ROW.format("model", "verdict", "states", "transitions", "depth",
                     "seconds", "bytes/state"))
    explored = []  # What is wrong with each model.
    try:
        if plain:
            explored += explore_plain(plain, options)
        if planted:
            explored += explore_bugs(planted, options)
    except building.Failed as error:
        sys.exit(f"explore: {error}")
    failed = [complaints for complaints in explored if complaints]
    for complaints in failed:
        print(*complaints, sep="\n")
    print(f"{len(explored) - len(failed)} passed, {len(failed)} failed")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    children.run_tool("explore", main)

"""The mode `coverage`: what each engine reaches of the library's code."""

import collections
import dataclasses
import os
import pathlib
import sys
import tempfile
import time

from harness.campaign import build, called, coverage, program, seeds
from harness.campaign.commands.options import add_store, names
from harness.campaign.engines import declared_properties, table
from harness.campaign.engines.declared_properties import LIBRARY as PROPERTIES
from harness.campaign.engines.engine import Budget
from harness.campaign.engines.fuzzers import CorpusReplay
from harness.campaign.engines.models import EXPLORE, Explorer
from harness.campaign.engines.strategies import SERVER
from harness.campaign.engines.unit_properties import EachPropertyOnce
from harness.campaign.slices import Slice
from harness.campaign.owner import claim
from harness.campaign.store import Refused, Store
from harness.support import units
from harness.support.command_line import Parser
from harness.support.ran import ended

CONFIG = "--config=cover"
SECONDS = 10
DESCRIPTION = f"""Measures the functions, lines, branches and mutation sites
of the library and of kv_server that each engine covers.

    {called.CAMPAIGN} coverage --for 30s

`pr` uses the result to choose engines, and `report` lists the uncovered code."""
EXIT_CODES = """Exit codes: 0 success, 2 bad usage or a failed build, 3 an engine
failed or wrote no coverage data."""


def profile(folder, engine, binary, seconds):
    """Runs a slice of it. Returns what LLVM says of that, or None."""
    work = folder / "slice"
    engine.environment = {**engine.environment,
                          "LLVM_PROFILE_FILE": f"{work}/%p.raw"}
    ran = Slice(engine, Budget(seconds, [1, seeds.BLOCK]), work).wait()
    # A program that refuses its input still writes a profile.
    if ran.code not in (0, 1, 3):
        print(f"{engine.name}: {ended(ran)}", file=sys.stderr)
        return None
    raw = list(work.glob("*.raw"))
    return coverage.export(binary, raw, folder) if raw else None


def engines_of(store, chosen):
    """Builds the programs. Returns each engine with its program."""
    chosen = [] if table.ALL in chosen else chosen
    fuzzers = table.fuzz_rows()
    labels = {name: fuzzers[name].label
              for name in table.members(fuzzers, table.FUZZ)
              if not chosen or {name, *fuzzers[name].groups} & set(chosen)}
    tests = declared_properties.labels_of(PROPERTIES) if not chosen or PROPERTIES in chosen else []
    raftproof, servers, *binaries = build.built(
        CONFIG, build.RAFTPROOF, build.SERVER_SIMULATION, *labels.values(), *tests)
    context = table.Context(program.Program(raftproof), store)
    # A profile belongs to one program, which the tests of a package share.
    by_program = collections.defaultdict(dict)
    for label, path in zip(tests, binaries[len(labels):]):
        by_program[path.resolve()][label] = path
    rows = table.rows(context.program)
    rows[EXPLORE] = dataclasses.replace(rows[EXPLORE], factory=lambda *_: Explorer(None, context.program))
    return [*((rows[name].make(context), servers if name == SERVER else raftproof)
              for name in table.distinct(rows) if not rows[name].has_programs
              and (not chosen or {name, *rows[name].groups} & set(chosen))),
            *((EachPropertyOnce(PROPERTIES, programs), binary) for binary, programs in by_program.items()),
            *((CorpusReplay(name, binary, store, None), binary)
              for name, binary in zip(labels, binaries))]


def main(words, _):
    parser = Parser(f"{called.CAMPAIGN} coverage", DESCRIPTION, epilog=EXIT_CODES)
    add_store(parser)
    parser.add_argument("--for", dest="seconds", type=units.seconds,
                        default=SECONDS, metavar="TIME",
                        help="how long each engine of the simulator runs "
                        "(default: 10s)")
    parser.add_argument("--engines", type=names, default=[], metavar="A,B",
                        help="measure only these engines")
    options = parser.parse_args(words)
    # Even `--version` would write a profile into the working directory.
    os.environ["LLVM_PROFILE_FILE"] = os.devnull
    try:
        build.require_checkout("this mode")
        store = Store(options.store)
        claim(store, None)
        runs = engines_of(store, options.engines)
        if not runs:
            raise Refused("--engines names no engine")
    except (Refused, OSError) as refused:
        print(f"{called.CAMPAIGN} coverage: {refused}", file=sys.stderr)
        return 2
    found = coverage.Coverage()
    with tempfile.TemporaryDirectory() as folder:
        for engine, binary in runs:
            name = engine.name
            data = profile(pathlib.Path(folder), engine, binary,
                           options.seconds)
            if data is None:
                print(f"{name}: has no complete coverage data", file=sys.stderr)
                return 3
            found.add(data, name)
    record = found.record(round(time.time(), 3), program.commit())
    store.join("coverage.json", coverage.join, record)
    covered, lines = map(sum, zip(*record["files"].values()))
    never = sum(not row["by"] for row in record["functions"].values())
    print(f"{covered} of {lines} lines covered ({covered / lines:.1%}); "
          f"{never} of {len(record['functions'])} functions were never called")
    print("Mutation sites on executed lines:")
    for folder, (executed, sites) in record["sites"].items():
        print(f"  {folder:<24} {executed:>5} of {sites:>5} {executed / sites:>7.1%}")
    return 0

"""Writes the compatibility fixtures of a release with that release's binaries.

    python3 -m ci.checks.compat.generate CHECKOUT PROGRAMS OUT

CHECKOUT is a git checkout of a release in releases.py. PROGRAMS is a folder with
its kv_server and raftproof, and from 0.4.0 on with broken_bank of
//harness/node_sim/example. Release 0.5.0 also needs the embedder of
corpus/compat/0.5.0/examples, and later ones also raftproof_server and the
throwing_counter of corpus/compat/0.6.0/examples. Release 0.8.0 needs
raftproof_supervisor, and 0.9.0 planted_raftproof. OUT must not exist.

A release gets only the fixtures that the earlier ones lack.
"""

import argparse
import json
import pathlib
import shutil
import subprocess
import tempfile
from collections.abc import Iterable

from ci.checks.compat import (
    campaign_store,
    data_directories,
    namespace,
    releases,
    subjects,
)
from ci.checks.compat.cluster import INITIAL_MEMBERS, Cluster, require
from ci.checks.compat.programs import Programs, Word

IO_MODES = range(5)
MODELS = ("async_crash", "check_quorum_write", "disk_crash", "elect", "joint",
          "snapshot")
CAMPAIGN_OPTIONS = ("--engines", "swarm", "--runs", "100", "--set=reuse_ids=1",
                    "--set=nodes=3", "--set=drive=0", "--set=spares=0",
                    "--set=learners=0")
MUTANT_OPTIONS = ("--engines", "swarm", "--set=nodes=3", "--set=drive=0")
GUIDED_OPTIONS = ("--engines", "guided,node", "--runs", "40", "--set=nodes=3")
COUNTER_OPTIONS = ("--runs", "40", "--set=nodes=3")
# The state counts of this commit's models are from an older semantics.
OLDER_COMMIT = "5529d96"
# The workloads of the traces and stores of release 0.4.0.
TINYRAFT_AND_BANK = (
    f"{subjects.KITS}/python/tinyraft.py",
    f"{subjects.KITS}/python/tinyraft_adapter.py",
    "harness/node_sim/example/bank.cc",
    "harness/node_sim/example/mutants/applies_retries_twice.patch",
)
# `raftproof run` stores only failing runs, and the release's node has none.
NODE_TRACE = "harness/node_sim/learns_commit_while_winning.textproto"
# Regression traces of release 0.6.0, by the name of their fixture.
FAULT_TRACES = {
    "node_coarse": "node_follows_a_removed_candidate",
    "node_damage": "log_drops_segments_for_an_unrecorded_snapshot",
    "node_faults": "retries_a_torn_write_on_a_full_disk",
    "server_faults": "old_transfer_drops_its_successor",
    "server_clients": "web_response_write_has_no_timeout",
}
# The same for release 0.7.0.
NAMED_FAULT_TRACES = {
    "node_faults": "ignores_a_vote_of_its_term_after_a_restart",
    "node_preemption": "apply_thread_is_resumed_before_the_release",
    "server_faults": "old_transfer_drops_its_successor",
    "server_soak": "requests_leak_100_bytes",
}
# Erasing all data fails in every version.
CHAOS_OPTIONS = ("--faults", "wipe,cut,delay,power", "--trial", "10s", "--seed", "3",
                 "--runs", "1")
SHARDS = 3
SHARD_OPTIONS = ("--engines", "swarm,node", "--runs", "10", "--set=nodes=3")


def refuse_local_paths(folder: pathlib.Path, programs: Programs,
                       scratch: pathlib.Path) -> None:
    for file in filter(pathlib.Path.is_file, folder.rglob("*")):
        for path in (folder, scratch, programs.folder, programs.checkout):
            require(bytes(path) not in file.read_bytes(),
                    f"{file} contains the local path {path}")


def write_recording(programs: Programs, scratch: pathlib.Path,
                    folder: pathlib.Path) -> None:
    folder.mkdir()
    files = [folder / f"{member}.recording" for member in INITIAL_MEMBERS]
    with Cluster(programs.path("kv_server"), scratch / "recorded") as cluster:
        for member, file in zip(INITIAL_MEMBERS, files):
            cluster.launch(member, "--record", str(file))
        data_directories.put(cluster, b"/key", b"value")
        cluster.catch_up(3)
        for member in INITIAL_MEMBERS:
            cluster.stop(member)
    story = programs.expect(0, "raftproof", "view", *files, "--story")
    (folder / "story.txt").write_text(story.stdout)


def write_violation(programs: Programs, scratch: pathlib.Path,
                    stem: pathlib.Path, program: str, *options: Word) -> None:
    """Writes the first violation of `run`, as found and minimized."""
    stem.parent.mkdir(exist_ok=True)
    out = scratch / f"traces_{stem.name}"
    programs.expect(1, program, "run", *options, "--steps", 200, "--runs", 100_000,
                    "--until-violation", "--out", out, cwd=scratch)
    for trace in out.glob("*.textproto"):
        shutil.copy(trace, stem.with_name(stem.name + "".join(trace.suffixes)))


def run_campaign(programs: Programs, scratch: pathlib.Path, store: str, *options: Word,
                 code: int = 1, program: str = "raftproof") -> None:
    # The store records the command line, so the paths are relative.
    programs.expect(code, "ci/campaign", "--program", program, "--store", store,
                    "--seed", 1, "--jobs", 1, "--steps", 300, *options, cwd=scratch)


def write_campaign(programs: Programs, scratch: pathlib.Path,
                   folder: pathlib.Path, *options: Word, code: int = 1,
                   program: str = "raftproof") -> None:
    run_campaign(programs, scratch, folder.name, *options, code=code, program=program)
    pack_store(programs, scratch, folder)


def pack_store(programs: Programs, scratch: pathlib.Path, folder: pathlib.Path) -> None:
    store = scratch / folder.name
    shutil.rmtree(store / "work")
    refuse_local_paths(store, programs, scratch)
    shutil.make_archive(str(folder / "store"), "gztar", store)
    (folder / "summary.json").write_text(
        json.dumps(campaign_store.summary(programs, store), indent=1) + "\n")


def git(programs: Programs, *arguments: str) -> str:
    return subprocess.check_output(("git", *arguments), text=True,
                                   cwd=programs.checkout)


def write_models(programs: Programs, scratch: pathlib.Path,
                 folder: pathlib.Path) -> None:
    older = folder / OLDER_COMMIT
    older.mkdir(parents=True)
    for name in MODELS:
        shutil.copy(programs.checkout / f"corpus/models/small/{name}.model",
                    folder)
    for path in git(programs, "diff", "--name-only", "--diff-filter=M",
                    "-G^states=", OLDER_COMMIT, "HEAD", "--",
                    "corpus/models").split():
        (older / "_".join(path.split("/")[2:])).write_text(
            git(programs, "show", f"{OLDER_COMMIT}:{path}"))
    programs.expect(3, "raftproof", "explore", folder / "elect.model",
                    "--states", 100, "--checkpoint",
                    folder / "elect.checkpoint", "--out", scratch)


def copy_examples(programs: Programs, folder: pathlib.Path,
                  paths: Iterable[str]) -> None:
    for path in paths:
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(programs.checkout / path, folder / path)


def copy_traces(programs: Programs, out: pathlib.Path, sources: dict[str, str]) -> None:
    for name, source in sources.items():
        trace = programs.checkout / f"corpus/traces/{source}.textproto"
        programs.expect(0, "raftproof", "replay", trace)
        shutil.copy(trace, out / f"traces/{name}.textproto")


def write_0_3_0(programs: Programs, scratch: pathlib.Path, out: pathlib.Path) -> None:
    data_directories.write(programs.path("kv_server"), out / "data_raftexample",
                           "0.3.0", raftexample=True)
    write_recording(programs, scratch, out / "recording")
    for mode in IO_MODES:
        write_violation(programs, scratch, out / f"traces/drive_{mode}", "raftproof",
                        "--set", "reuse_ids=1", "--set", f"drive={mode}")
    write_models(programs, scratch, out / "models")


def write_0_4_0(programs: Programs, scratch: pathlib.Path, out: pathlib.Path) -> None:
    copy_examples(programs, out / "examples", TINYRAFT_AND_BANK)
    subjects.install(programs.checkout, out, scratch)
    write_violation(programs, scratch, out / "traces/bank", "broken_bank", "--nodes", 3)
    write_violation(programs, scratch, out / "traces/tinyraft", "raftproof",
                    "--subject", subjects.command("tinyraft"))
    programs.expect(0, "raftproof", "replay", programs.checkout / NODE_TRACE)
    shutil.copy(programs.checkout / NODE_TRACE, out / "traces/node.textproto")
    write_campaign(programs, scratch, out / "subject_campaign", "--subject",
                   subjects.command("stalling"), "--runs", 100, "--for", "10m",
                   "--set=nodes=3", "--minimize-for", "10s")
    names = json.loads((out / "subject_campaign/summary.json").read_text())["violations"]
    require({name.startswith("progress-") for name in names} == {True, False},
            "the subject's store needs violations of both liveness and safety")


def write_0_5_0(programs: Programs, scratch: pathlib.Path, out: pathlib.Path) -> None:
    (out / "state_on_disk").mkdir()
    programs.expect(0, "embedder", "write", out / "state_on_disk")
    programs.expect(0, "embedder", "input", out / "segments.input")
    write_violation(programs, scratch, out / "traces/bank", "broken_bank", "--nodes", 3)
    write_campaign(programs, scratch, out / "guided_campaign", *GUIDED_OPTIONS, code=0)


def write_0_6_0(programs: Programs, scratch: pathlib.Path, out: pathlib.Path) -> None:
    data_directories.write_unfinished_repair(programs.path("kv_server"), out / "data",
                                             scratch / "repair", out / "repairing")
    write_violation(programs, scratch, out / "traces/bank", "broken_bank", "--nodes", 3)
    copy_traces(programs, out, FAULT_TRACES)
    (scratch / "throwing_counter").symlink_to(programs.path("throwing_counter"))
    folder = out / "counter_campaign"
    write_campaign(programs, scratch, folder, *COUNTER_OPTIONS, program="throwing_counter")
    rows = campaign_store.report(programs, scratch / folder.name)["falls"]
    for key in ("name", "signature"):
        (folder / f"acknowledged_{key}s.txt").write_text("".join(f"{row[key]}\n" for row in rows))


def write_0_7_0(programs: Programs, scratch: pathlib.Path, out: pathlib.Path) -> None:
    data_directories.write_forced(programs.path("kv_server"), out / "data",
                                  scratch / "force", out / "forced")
    write_violation(programs, scratch, out / "traces/counter", "throwing_counter")
    require("calls_only" in (out / "traces/counter.min.textproto").read_text(),
            "the counter's trace has a cluster")
    copy_traces(programs, out, NAMED_FAULT_TRACES)
    stores = [f"shard{number}" for number in range(1, SHARDS + 1)]
    for number, store in enumerate(stores, 1):
        run_campaign(programs, scratch, store, *SHARD_OPTIONS, f"--shard={number}/{SHARDS}", code=0)
    programs.expect(0, "ci/campaign", "merge", "--store", "sharded_campaign", *stores, cwd=scratch)
    pack_store(programs, scratch, out / "sharded_campaign")


def chaos(programs: Programs, code: int, out: pathlib.Path, *options: Word) -> str:
    """Runs `chaos --server` on kv_server, and returns its output."""
    (runner,) = programs.checkout.glob("ci/**/run_module.sh")  # A release may have it elsewhere.
    return programs.expect(
        code, str(runner), "harness.chaos.chaos", programs.path("kv_server").resolve(),
        programs.path("raftproof").resolve(), "--server", "kv_server", "--out", out,
        *options).stdout


def write_0_8_0(programs: Programs, scratch: pathlib.Path, out: pathlib.Path) -> None:
    write_violation(programs, scratch, out / "traces/bank", "broken_bank", "--nodes", 3,
                    "--no-calls-first")
    for trace in out.glob("traces/bank.*"):
        require("\nresults: [" in trace.read_text(), f"{trace.name} has no results")
    chaos(programs, 1, scratch / "chaos", *CHAOS_OPTIONS)
    (out / "chaos").mkdir()
    for name in "trace.json", "minimized.json":
        (trace,) = scratch.glob(f"chaos/*/{name}")
        shutil.copy(trace, out / "chaos")
    write_campaign(programs, scratch, out / "campaign", *CAMPAIGN_OPTIONS)


def write_0_9_0(programs: Programs, scratch: pathlib.Path, out: pathlib.Path) -> None:
    write_violation(programs, scratch, out / "traces/bank", "broken_bank", "--nodes", 3)
    (scratch / "planted_raftproof").symlink_to(programs.path("planted_raftproof"))
    run_campaign(programs, scratch, "campaign", *MUTANT_OPTIONS, "--runs", 20,
                 program="planted_raftproof")
    run_campaign(programs, scratch, "campaign", *MUTANT_OPTIONS, "--for", "5s", code=0)
    write_campaign(programs, scratch, out / "campaign", *CAMPAIGN_OPTIONS)
    rows = campaign_store.report(programs, scratch / "campaign")["falls"]
    states = {row["name"]: row["state"] for row in rows}
    require("fixed" in states.values() and len(set(states.values())) > 1,
            f"the store needs a fixed and an open violation, but has {states}")
    (out / "campaign/states.json").write_text(json.dumps(states, indent=1) + "\n")


WRITERS = {"0.3.0": write_0_3_0, "0.4.0": write_0_4_0, "0.5.0": write_0_5_0,
           "0.6.0": write_0_6_0, "0.7.0": write_0_7_0, "0.8.0": write_0_8_0,
           "0.9.0": write_0_9_0}


def generate(programs: Programs, scratch: pathlib.Path, out: pathlib.Path,
             release: str) -> None:
    out.mkdir(parents=True)
    (scratch / "raftproof").symlink_to(programs.path("raftproof"))
    data_directories.write(programs.path("kv_server"), out / "data", release)
    if release in releases.up_to("0.4.0"):  # Later ones store violations as 0.4.0 does.
        write_campaign(programs, scratch, out / "campaign", *CAMPAIGN_OPTIONS)
    WRITERS[release](programs, scratch, out)
    refuse_local_paths(out, programs, scratch)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("checkout", "programs", "out"):
        parser.add_argument(name, type=lambda text: pathlib.Path(text).resolve())
    options = parser.parse_args()
    if options.out.exists():
        parser.error(f"{options.out} exists")
    programs = Programs(options.programs, options.checkout)
    release = programs.expect(0, "raftproof", "--version").stdout.split()[1]
    if release not in WRITERS:
        parser.error(f"{options.programs} has version {release}, which is no release")
    namespace.enter()
    with tempfile.TemporaryDirectory() as scratch:
        generate(programs, pathlib.Path(scratch), options.out, release)


if __name__ == "__main__":
    main()

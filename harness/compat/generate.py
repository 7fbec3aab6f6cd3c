"""Writes the compatibility fixtures of a release with that release's binaries.

    python3 -m harness.compat.generate CHECKOUT PROGRAMS OUT

CHECKOUT is a git checkout of the release. PROGRAMS is a folder with its
kv_server, kv, raftproof and the three *_archive.headers of //raft/embed. OUT
must not exist.
"""

import argparse
import json
import pathlib
import re
import shutil
import subprocess
import tempfile

from harness.compat import campaign_store, data_directories, namespace, probes
from harness.compat.cluster import INITIAL_MEMBERS, Cluster, require
from harness.compat.programs import Programs

IO_MODES = range(5)
MODELS = ("async_crash", "check_quorum_write", "disk_crash", "elect", "joint",
          "snapshot")
CAMPAIGN_SETTINGS = ("reuse_ids=1", "nodes=3", "drive=0", "spares=0",
                     "learners=0")
# The state counts of this commit's models are from an older semantics.
OLDER_COMMIT = "5529d96"
NOT_AN_EXAMPLE = re.compile(r"(kv|kv_server)/.*_(test|fuzz)\.cc$")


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


def write_traces(programs: Programs, scratch: pathlib.Path,
                 folder: pathlib.Path) -> None:
    """A violation in each I/O mode, as found and minimized."""
    folder.mkdir()
    for mode in IO_MODES:
        out = scratch / f"traces_{mode}"
        programs.expect(1, "raftproof", "run", "--set", "reuse_ids=1", "--set",
                        f"drive={mode}", "--steps", 200, "--runs", 100_000,
                        "--until-violation", "--out", out)
        for trace in out.glob("*.textproto"):
            shutil.copy(trace, folder / f"drive_{mode}{''.join(trace.suffixes)}")


def write_campaign(programs: Programs, scratch: pathlib.Path,
                   folder: pathlib.Path) -> None:
    # The store records the command line, so the paths are relative.
    (scratch / "raftproof").symlink_to(programs.path("raftproof"))
    programs.expect(1, "ci/campaign", "--program", "raftproof", "--store",
                    "store", "--seed", 1, "--jobs", 1, "--engines", "swarm",
                    "--runs", 100, "--steps", 300,
                    *(f"--set={setting}" for setting in CAMPAIGN_SETTINGS),
                    cwd=scratch)
    store = scratch / "store"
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


def copy_examples(programs: Programs, folder: pathlib.Path) -> None:
    for path in git(programs, "ls-files", "raft/example").split():
        if (path.endswith((".h", ".cc", ".html", ".sh"))
                and not NOT_AN_EXAMPLE.search(path)):
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(programs.checkout / path, folder / path)


def write_interface(programs: Programs, scratch: pathlib.Path,
                    out: pathlib.Path) -> None:
    scratch.mkdir()
    found = probes.probe(programs, out, scratch)
    (out / "interface.json").write_text(json.dumps(
        {name: sorted(facts) for name, facts in found.items()},
        indent=1) + "\n")
    (out / "headers.txt").write_text("".join(
        f"{component} {header}\n"
        for component in ("core", "durable", "cluster") for header in sorted(
            programs.path(f"{component}_archive.headers").read_text().split())))


def generate(programs: Programs, scratch: pathlib.Path,
             out: pathlib.Path) -> None:
    out.mkdir(parents=True)
    server = programs.path("kv_server")
    data_directories.write(server, out / "data", raftexample=False)
    data_directories.write(server, out / "data_raftexample", raftexample=True)
    write_recording(programs, scratch, out / "recording")
    write_traces(programs, scratch, out / "traces")
    write_campaign(programs, scratch, out / "campaign")
    write_models(programs, scratch, out / "models")
    copy_examples(programs, out / "examples")
    write_interface(programs, scratch / "probes", out)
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
    namespace.enter()
    with tempfile.TemporaryDirectory() as scratch:
        generate(Programs(options.programs, options.checkout),
                 pathlib.Path(scratch), options.out)


if __name__ == "__main__":
    main()

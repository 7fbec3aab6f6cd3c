"""Calls every public command and route, and collects the facts of each call.

The same probes run on a release, to record its interface, and on the current
build. Callers must first call namespace.enter().
"""

import json
import pathlib
import re
import shlex
import shutil

from harness.compat import campaign_store, facts, subjects
from harness.compat.cluster import INITIAL_MEMBERS, Cluster, Response
from harness.compat.facts import Facts
from harness.compat.probe_tables import TABLES, Table
from harness.compat.programs import Programs
from harness.support.paths import ROOT
from raft.example.kv_server.processes import await_that

# The fixture folder of each release whose probes are to run, oldest first.
Fixtures = dict[str, pathlib.Path]

HISTORY = """{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value %d}
"""
SCRIPT = "log-level none\n----\n%s\n"
INPUTS = {"good.edn": HISTORY % 1, "bad.edn": HISTORY % 2,
          "good.txt": SCRIPT % "ok", "bad.txt": SCRIPT % "other",
          "empty.textproto": "format: 1\n"}


def helps(programs: Programs, table: Table) -> Facts:
    commands = [*table.plain_commands, *table.subcommands]
    commands += [f"{name} {sub}" for name, subs in table.subcommands.items()
                 for sub in subs.split(",") if sub]
    found = {f"{command} --help": facts.of_help(
                 programs.run(*command.split(), "--help"), command)
             for command in commands}
    return found | {
        f"{command} --unknown": facts.of_result(programs.run(command, "--unknown"))
        for command in table.plain_commands}


def add_unlisted(programs: Programs, recorded: dict[str, list[str]], found: Facts) -> None:
    """Adds the recorded flags and settings that work, but that `--help` omits."""
    for probe in (probe for probe in recorded if probe.endswith(" --help") and probe in found):
        command = probe.split()[:-1]
        for fact in (fact for fact in recorded[probe] if fact not in found[probe]):
            kind, name, *value = fact.split()
            if kind == "flag":
                words = (*command, name, *["1"] * len(value), "--no-such-option")
                unknown = rf"(unknown option|not expected:).*(?<![\w-]){name}(?![\w-])"
            elif kind == "name" and command[1:] == ["run"]:
                # Every program's help listed the settings of `raftproof`.
                words, unknown = ("raftproof", "run", "--set", f"{name}=?"), "unknown setting"
            else:
                continue
            done = programs.run(*words)
            if done.returncode == 2 and not re.search(unknown, done.stderr):
                found[probe].add(fact)


def renew_failures(programs: Programs, folder: pathlib.Path) -> None:
    """Some probes need a failing trace, and a changed library may pass an old one.

    files_test checks the released traces themselves.
    """
    for program, pattern, options in (
            ("raftproof", "fixtures/traces/drive_0.*", ("--set=reuse_ids=1", "--set=drive=0")),
            ("broken_bank", "*/traces/bank.*", ())):
        if traces := list(folder.glob(pattern)):
            found = json.loads(programs.expect(
                1, program, "run", *options, "--steps", 300, "--until-violation",
                "--no-minimize", "--json", cwd=folder).stdout)["violations"][0]
            for trace in traces:
                shutil.copy(folder / found["trace"], trace)


def prepare(programs: Programs, fixtures: Fixtures, folder: pathlib.Path) -> None:
    first = fixtures["0.3.0"]
    for release, files in fixtures.items():
        shutil.copytree(files, folder / ("fixtures" if files == first else release))
    campaign_store.unpack(first / "campaign", folder / "store")
    if "0.4.0" in fixtures:
        subjects.install(programs.checkout, fixtures["0.4.0"], folder)
        campaign_store.unpack(fixtures["0.4.0"] / "subject_campaign",
                              folder / "subject_store")
    for name in ("raftproof", "bank"):
        (folder / name).symlink_to(programs.path(name))
    (folder / "bugs").symlink_to(ROOT / "corpus/compat/bugs")
    renew_failures(programs, folder)
    for name, text in INPUTS.items():
        (folder / name).write_text(text)
    for damaged in ("damaged", "broken/kv-2"):
        shutil.copytree(first / "data/kv-2", folder / damaged)
        with min((folder / damaged).glob("log/*1-*.wal")).open("r+b") as file:
            file.seek(3000)
            file.write(b"damage")


def calls(programs: Programs, table: Table, folder: pathlib.Path) -> Facts:
    found = {}
    for call in table.calls.strip().splitlines():
        words = shlex.split(call)
        done = programs.run(*words, cwd=folder)
        found[call] = facts.of_result(done)
        if '"calls":' in done.stdout and "--until-violation" in words:
            # The keys that describe a cluster's runs need such a run.
            found[call] |= facts.of_result(programs.run(*words, "--no-calls-first", cwd=folder))
        if "explain" in words and "--json" in words and done.returncode == 0:
            found[call] |= facts.of_names(json.loads(done.stdout))
    return found


def reports(folder: pathlib.Path) -> Facts:
    """The folders that `ci/campaign report --out` has written."""
    return {f"ci/campaign {report.name}: files": {
        *(f"file {path.name}" for path in report.glob("report.*")),
        *facts.of_json(json.loads((report / "report.json").read_text())),
        *facts.of_json(json.loads((report / "report.sarif").read_text()), "sarif")}
        for report in folder.glob("*report")}


def of_response(response: Response) -> set[str]:
    text = response.body.decode(errors="replace")
    return {f"status {response.status}",
            *(f"header {name.lower()}" for name in response.headers),
            *(f"metric {name}" for name in
              re.findall(r"^# TYPE (.*)$", text, re.MULTILINE)),
            *facts.of_text(text)}


def start_learner(cluster: Cluster, member: int) -> None:
    """Only a learner that has caught up is promoted."""
    cluster.add_ports(member)
    cluster.launch(member)
    cluster.catch_up(member)


def service(programs: Programs, tables: list[Table], folder: pathlib.Path) -> Facts:
    found = {}
    requests = [request for table in tables for request in table.requests]
    kv_calls = [call for table in tables for call in table.kv_calls]
    # A pause of a busy machine must not move the leader between two requests.
    with Cluster(programs.path("kv_server"), folder, ("--log-json",),
                 election_ticks=100) as cluster:
        for member in INITIAL_MEMBERS:
            cluster.launch(member)
        cluster.transfer(1)
        await_that("addresses and round trips are known", lambda: all(
            member["clients"] and (member["id"] == 1 or
                                   "round_trip_us" in member)
            for member in cluster.status(1)["members"]))
        cluster.catch_up(2)
        found["DELETE /-/members/3 at a follower"] = of_response(
            cluster.request(2, "DELETE", b"/-/members/3"))
        for method, target, body, *headers in requests:
            if target.endswith("/promote"):
                start_learner(cluster, 5)
            found[" ".join((method, target[:40], *headers))] = of_response(
                cluster.request(1, method, target.encode("latin-1"),
                                body.encode("latin-1"), headers))
        for number, call in enumerate(kv_calls, 1):
            if call.startswith("promote"):
                start_learner(cluster, 7)
            found[f"kv {call} (call {number})"] = facts.of_result(programs.run(
                "kv", "--servers", f"http://127.0.0.1:{cluster.ports[1]}",
                *call.split(), cwd=folder))
        found["kv_server after SIGTERM"] = {f"exit {cluster.stop(1)}"}
        found["kv_server --log-json"] = set(
            facts.of_text(cluster.log(1).read_text()))
    return found


def probe(programs: Programs, fixtures: Fixtures, scratch: pathlib.Path) -> Facts:
    """Runs the probes of the given releases. `scratch` is an empty folder."""
    tables = [TABLES[release] for release in fixtures]
    prepare(programs, fixtures, scratch)
    found: Facts = {}
    for table in tables:
        found |= helps(programs, table) | calls(programs, table, scratch)
    return found | reports(scratch) | service(programs, tables, scratch / "cluster")

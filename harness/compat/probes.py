"""Calls every public command and route, and collects the facts of each call.

The same probes run on a release, to record its interface, and on the current
build. Callers must first call namespace.enter().
"""

import json
import pathlib
import re
import shlex
import shutil

from harness.compat import campaign_store, facts
from harness.compat.cluster import INITIAL_MEMBERS, Cluster, Response
from harness.compat.facts import Facts
from harness.compat.programs import Programs
from raft.example.kv_server.processes import await_that

SUBCOMMANDS = {
    "kv_server": "",
    "kv": "put,get,cas,delete,list,members,add,promote,remove,transfer,status,"
          "watch-leader",
    "raftproof": "run,explore,replay,minimize,view,lin,script,bugs,wal,"
                 "wal verify,wal cut,explain",
    "ci/campaign": "pr,coverage,canary,prune,merge,report,trace",
    "ci/interop": "wal,cluster,bench",
    "ci/chaos": "",
    "ci/test": "",
}
# These refuse an unknown flag before they build anything. The others pass it
# on to Bazel or to a program that they build.
PLAIN_COMMANDS = ("ci/cluster", "ci/compare", "ci/compare_peers", "ci/explore",
                  "ci/fuzz", "ci/hunt", "ci/install", "ci/nightly",
                  "ci/profile", "ci/reference", "ci/setup")
# They run in order, in a folder with INPUTS and a copy of the fixtures.
CALLS = """
raftproof --version
raftproof help
raftproof unknown
raftproof run --runs 3 --steps 100 --json --counters --discovery
raftproof run --set reuse_ids=1 --steps 300 --until-violation --json
raftproof run --set unknown=1
raftproof explore --set timeouts=1 --set terms=1 --json
raftproof explore --set timeouts=1 --set terms=1 --set states=1
raftproof explore --set timeouts=9 --states 99 --json
raftproof explore missing.model
raftproof replay fixtures/traces/drive_0.min.textproto --json
raftproof replay empty.textproto --json
raftproof replay missing.textproto
raftproof minimize fixtures/traces/drive_0.textproto --out small --json
raftproof minimize empty.textproto
raftproof view fixtures/traces/drive_0.min.textproto --html page.html
raftproof view missing.textproto
raftproof lin good.edn --json --order
raftproof lin bad.edn --json
raftproof lin missing.edn
raftproof script good.txt --json
raftproof script bad.txt --json
raftproof script missing.txt
raftproof bugs --folder bugs votes_for_any_log --json
raftproof bugs --folder bugs unknown
raftproof wal fixtures/data/kv-2 --json
raftproof wal verify fixtures/data
raftproof wal verify damaged --json
raftproof wal verify missing
raftproof wal cut fixtures/data/kv-2 --after 45 --to cut
raftproof explain election_safety
raftproof explain unknown
kv_server --unknown
kv_server --id 9
kv_server --id 2 --cluster 2=http://127.0.0.1:9022 --data broken
kv
kv --servers http://127.0.0.1:9129 --timeout 100 put key value
ci/campaign --program raftproof --store new {small} --runs 5 --json
ci/campaign --program raftproof --store new {small} --runs 200 --set reuse_ids=1
ci/campaign --for never
ci/campaign merge --store merged store
ci/campaign merge --store merged missing
ci/campaign report --program raftproof --store merged --out report
ci/campaign report --store missing
ci/campaign trace --program raftproof --store merged unknown
ci/interop unknown
""".format(small="--seed 1 --jobs 1 --engines swarm --no-minimize")
HISTORY = """{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value %d}
"""
SCRIPT = "log-level none\n----\n%s\n"
INPUTS = {"good.edn": HISTORY % 1, "bad.edn": HISTORY % 2,
          "good.txt": SCRIPT % "ok", "bad.txt": SCRIPT % "other",
          "empty.textproto": "format: 1\n"}

# Method, target, body and headers. They are sent in order to the leader.
REQUESTS = (
    ("PUT", "/key", "1"), ("GET", "/key", ""), ("GET", "/missing", ""),
    ("PATCH", "/key", ""), ("DELETE", "/key", ""),
    ("PUT", "/-/kv/key", "2", 'If-Match: "1"'),
    ("PUT", "/-/kv/key", "3", 'If-Match: "0"'),
    ("PUT", "/-/kv/key", "3", "If-Match: unquoted"),
    ("PUT", "/-/kv/key", "3", "If-None-Match: *"),
    ("PUT", "/-/kv/new", "\xff", "If-None-Match: *"),
    ("PUT", "/-/kv/\xff", "1", "Client-Id: 1", "Client-Sequence: 1"),
    ("PUT", "/\xff", "1"),  # Only this route stores a key that is not UTF-8.
    ("PUT", "/-/kv/key", "4", "Client-Id: 1"),
    ("PUT", "/-/kv/" + "k" * 4097, "1"),
    ("GET", "/-/kv/key", ""), ("GET", "/-/kv/key?level=stale", ""),
    ("GET", "/-/kv/key?level=linearizable", ""),
    ("GET", "/-/kv/key?level=lease", ""), ("GET", "/-/kv/key?misspelt", ""),
    ("GET", "/-/kv/?prefix=", ""), ("GET", "/-/kv/?limit=1&after=/a", ""),
    ("DELETE", "/-/kv/key", "", 'If-Match: "2"'), ("DELETE", "/-/kv/new", ""),
    ("DELETE", "/-/kv/missing", ""),
    ("PUT", "/-/members/5?learner", "http://127.0.0.1:9025"),
    ("GET", "/-/members", ""), ("GET", "/-/status", ""),
    ("POST", "/-/members/5/promote", ""), ("DELETE", "/-/members/5", ""),
    ("PUT", "/-/members/0", ""), ("POST", "/-/members/1/lead", ""),
    ("POST", "/6", "http://127.0.0.1:9026"), ("DELETE", "/6", ""),
    ("GET", "/-/", ""), ("GET", "/-/livez", ""), ("GET", "/-/readyz", ""),
    ("GET", "/-/metrics", ""), ("POST", "/-/status", ""),
    ("GET", "/-/missing", ""),
)
KV_CALLS = ("put a 1", "get a", "get a --stale", "get missing", "cas a 1 2",
            "cas a 1 3", "list", "list a", "delete a", "delete a", "members",
            "status", "add 7 http://127.0.0.1:9027 --learner", "promote 7",
            "remove 7", "add 8 nonsense", "transfer 2")


def helps(programs: Programs) -> Facts:
    commands = [*PLAIN_COMMANDS, *SUBCOMMANDS]
    commands += [f"{name} {sub}" for name, subs in SUBCOMMANDS.items()
                 for sub in subs.split(",") if sub]
    found = {f"{command} --help": facts.of_help(
                 programs.run(*command.split(), "--help"), command)
             for command in commands}
    return found | {
        f"{command} --unknown": facts.of_result(
            programs.run(command, "--unknown")) for command in PLAIN_COMMANDS}


def prepare(programs: Programs, fixtures: pathlib.Path,
            folder: pathlib.Path) -> None:
    shutil.copytree(fixtures, folder / "fixtures")
    campaign_store.unpack(fixtures, folder / "store")
    (folder / "raftproof").symlink_to(programs.path("raftproof"))
    (folder / "bugs").symlink_to(programs.checkout / "corpus/bugs")
    for name, text in INPUTS.items():
        (folder / name).write_text(text)
    for damaged in ("damaged", "broken/kv-2"):
        shutil.copytree(fixtures / "data/kv-2", folder / damaged)
        with min((folder / damaged).glob("log/*1-*.wal")).open("r+b") as file:
            file.seek(3000)
            file.write(b"damage")


def calls(programs: Programs, fixtures: pathlib.Path,
          folder: pathlib.Path) -> Facts:
    prepare(programs, fixtures, folder)
    found = {call: facts.of_result(programs.run(*shlex.split(call), cwd=folder))
             for call in CALLS.strip().splitlines()}
    report = folder / "report"
    found["ci/campaign report: files"] = {
        *(f"file {path.name}" for path in report.glob("report.*")),
        *facts.of_json(json.loads((report / "report.json").read_text()))}
    return found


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


def service(programs: Programs, folder: pathlib.Path) -> Facts:
    found = {}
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
        for method, target, body, *headers in REQUESTS:
            if target.endswith("/promote"):
                start_learner(cluster, 5)
            found[" ".join((method, target[:40], *headers))] = of_response(
                cluster.request(1, method, target.encode("latin-1"),
                                body.encode("latin-1"), headers))
        for number, call in enumerate(KV_CALLS, 1):
            if call.startswith("promote"):
                start_learner(cluster, 7)
            found[f"kv {call} (call {number})"] = facts.of_result(programs.run(
                "kv", "--servers", f"http://127.0.0.1:{cluster.ports[1]}",
                *call.split()))
        found["kv_server after SIGTERM"] = {f"exit {cluster.stop(1)}"}
        found["kv_server --log-json"] = set(
            facts.of_text(cluster.log(1).read_text()))
    return found


def probe(programs: Programs, fixtures: pathlib.Path,
          scratch: pathlib.Path) -> Facts:
    """Runs all probes. `scratch` is an empty folder."""
    return (helps(programs) | calls(programs, fixtures, scratch) |
            service(programs, scratch / "cluster"))

"""The commands and requests with which probes.py observes each release.

A release lists only what the earlier ones lack. The text of a call is the name
under which its facts are recorded, so a released table never changes.
"""

import dataclasses

from harness.compat import subjects


@dataclasses.dataclass(frozen=True)
class Table:
    # Programs and their subcommands, for `--help`.
    subcommands: dict[str, str]
    # These refuse an unknown flag before they build anything. The others pass
    # it on to Bazel or to a program that they build.
    plain_commands: tuple[str, ...]
    # One per line. They run in order, in the folder that probes.py prepares.
    calls: str
    # Method, target, body and headers. They are sent in order to the leader.
    requests: tuple[tuple[str, ...], ...]
    kv_calls: tuple[str, ...]


SMALL = "--seed 1 --jobs 1 --engines swarm --no-minimize"
SHORT = "--strategy swarm --runs 2 --steps 100"
TINYRAFT, STALLING, FIXED = (f"--subject '{subjects.command(variant)}'"
                             for variant in ("tinyraft", "stalling", "fixed"))
CORE_TRACE = "fixtures/traces/drive_0.textproto"
SUBJECT_TRACE = "0.4.0/traces/tinyraft.min.textproto"

RELEASE_0_3_0 = Table(
    subcommands={
        "kv_server": "",
        "kv": "put,get,cas,delete,list,members,add,promote,remove,transfer,"
              "status,watch-leader",
        "raftproof": "run,explore,replay,minimize,view,lin,script,bugs,wal,"
                     "wal verify,wal cut,explain",
        "ci/campaign": "pr,coverage,canary,prune,merge,report,trace",
        "ci/interop": "wal,cluster,bench",
        "ci/chaos": "",
        "ci/test": "",
    },
    plain_commands=("ci/cluster", "ci/compare", "ci/compare_peers", "ci/explore",
                    "ci/fuzz", "ci/hunt", "ci/install", "ci/nightly",
                    "ci/profile", "ci/reference", "ci/setup"),
    calls=f"""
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
ci/campaign --program raftproof --store new {SMALL} --runs 5 --json
ci/campaign --program raftproof --store new {SMALL} --runs 200 --set reuse_ids=1
ci/campaign --for never
ci/campaign merge --store merged store
ci/campaign merge --store merged missing
ci/campaign report --program raftproof --store merged --out report
ci/campaign report --store missing
ci/campaign trace --program raftproof --store merged unknown
ci/interop unknown
""",
    requests=(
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
    ),
    kv_calls=("put a 1", "get a", "get a --stale", "get missing", "cas a 1 2",
              "cas a 1 3", "list", "list a", "delete a", "delete a", "members",
              "status", "add 7 http://127.0.0.1:9027 --learner", "promote 7",
              "remove 7", "add 8 nonsense", "transfer 2"),
)

RELEASE_0_4_0 = Table(
    subcommands={
        "kv": "update,backup,check",
        "raftproof": "check-subject",
        "bank": "run,replay,minimize,view,explain",
    },
    plain_commands=("ci/build_time", "ci/lint", "ci/package", "ci/store_size",
                    "ci/subject", "ci/subject_control", "ci/subject_speed",
                    "ci/subject_traces", "ci/upgrade"),
    calls=f"""
raftproof explain --json
raftproof explain {TINYRAFT} --json
raftproof check-subject {FIXED} --json
raftproof check-subject false
raftproof run --set drive=node {SHORT} --json --counters
raftproof run --set drive=async --set pre_vote=all --runs 1 --steps 10
raftproof run {FIXED} {SHORT} --json --counters
raftproof run {FIXED} --runs 1 --steps 10 --level black-box --without disk
raftproof run {STALLING} --strategy swarm --until-violation --no-minimize --json
raftproof run {FIXED} --ignore unknown
raftproof replay {SUBJECT_TRACE}
raftproof replay {SUBJECT_TRACE} {TINYRAFT} --json
raftproof replay {SUBJECT_TRACE} {TINYRAFT} --ignore-fingerprints
raftproof replay {SUBJECT_TRACE} {FIXED}
raftproof replay {SUBJECT_TRACE} {FIXED} --ignore-fingerprints --json
raftproof replay 0.4.0/traces/node.textproto --json
raftproof minimize {SUBJECT_TRACE} {TINYRAFT} --minimize-for 1s --out short --json
raftproof view {SUBJECT_TRACE} {TINYRAFT} --html subject.html
raftproof wal verify 0.4.0/data --json
bank run {SHORT} --json
bank run --subject true
bank replay 0.4.0/traces/bank.min.textproto --ignore-fingerprints
broken_bank replay 0.4.0/traces/bank.min.textproto --json
kv --version
kv_server --version
kv_server --restore missing.backup
ci/campaign --program bank --store banks --seed 1 --jobs 1 --runs 2 --steps 100
ci/campaign --program raftproof --store all --seed 1 --jobs 1 --runs 2
ci/campaign --program raftproof --store stalls {STALLING} {SMALL} --until-violation --json
ci/campaign --program raftproof --store ignored {FIXED} {SMALL} --runs 1 --ignore progress
ci/campaign --program raftproof --store stalls --runs 1
ci/campaign merge --store merged stalls
ci/campaign report --program raftproof --store subject_store --out subject_report
""",
    requests=(
        ("PUT", "/-/kv/tag", "1"), ("HEAD", "/-/kv/tag", ""),
        ("GET", "/-/kv/tag", "", 'If-None-Match: "1"'),
        ("GET", "/-/kv/tag", "", 'If-Match: "0"'),
        ("PUT", "/-/kv/tag", "2", 'If-Match: "0", "1"'),
        ("PUT", "/-/kv/tag", "3", "If-Match: *"),
        ("PUT", "/-/kv/tag", "4", 'If-None-Match: "3"'),
        ("PUT", "/-/kv/tag", "4", "Content-Encoding: gzip"),
        ("PUT", "/-/kv/tag", "4", "Content-Range: bytes 0-0/1"),
        ("PUT", "/-/kv/tag", "4", "Origin: http://other.invalid"),
        ("GET", "/-/kv/?key=/tag", ""), ("GET", "/-/kv/t%61g", ""),
        ("POST", "/-/members/3/address", "http://localhost:9023"),
        ("POST", "/-/members/9/address?force", "http://127.0.0.1:9029"),
        ("GET", "/-/identity", ""), ("GET", "/-/hash", ""),
        ("GET", "/-/backup", ""),
    ),
    kv_calls=("list --json", "get --exact /tag", "check --json", "backup saved --json",
              "backup --stale saved", "backup missing/saved",
              "update 3 http://127.0.0.1:9023", "update 9 http://127.0.0.1:9029"),
)

RELEASE_0_5_0 = Table(
    subcommands={},
    plain_commands=(),
    calls=f"""
raftproof run --guided --guide guide.json --runs 20 --steps 100 --json
raftproof run --set drive=node --set workload=on_disk {SHORT} --json
raftproof explore --set timeouts=9 --transitions 99 --json
raftproof explore --from {CORE_TRACE} --step 5 --set timeouts=1 --states 9 --json
raftproof explore --from-runs 1 --seed 1 --states 9 --json
raftproof explore {FIXED} --set timeouts=1 --states 9 --json
raftproof replay {SUBJECT_TRACE} {TINYRAFT} --regression --json
raftproof lin good.edn --strict --json
broken_bank replay 0.5.0/traces/bank.min.textproto --json
embedder check .
ci/campaign --program raftproof --store guided --engines guided,node --runs 2 --json
""",
    requests=(),
    kv_calls=(),
)

RELEASE_0_6_0 = Table(
    subcommands={
        "raftproof": "rapidcheck",
        "raftproof_server": "run,replay,minimize,view,explain",
        "throwing_counter": "explore,rapidcheck",
        "ci/debug": "",
    },
    plain_commands=("ci/refresh",),
    calls=f"""
raftproof rapidcheck --runs 2 --json
raftproof rapidcheck {FIXED} --runs 1 --json
raftproof run --set drive=server --set phase=faults --runs 1 --steps 100 --json
raftproof run --isolate --ignore progress {SHORT} --json
raftproof run --from 0.4.0/traces/node.textproto --runs 1 --steps 10 --json
raftproof run {FIXED} --known 'election_safety: two_leaders' {SHORT} --json
raftproof replay 0.6.0/traces/server_faults.textproto --json
raftproof replay {CORE_TRACE} --log
raftproof view {CORE_TRACE} --test
raftproof explore --set drive=node --set timeouts=1 --states 9 --json
raftproof wal verify 0.6.0/data --json
raftproof_server explain --json
broken_bank replay 0.6.0/traces/bank.min.textproto --json
throwing_counter explain --json
throwing_counter run --until-violation --no-minimize --json
ci/campaign --program raftproof --store listed {SMALL} --runs 2 --acknowledged /dev/null --json
ci/campaign --program raftproof --store listed --acknowledged missing.txt
ci/nightly --only nightly,weekly --list
""",
    requests=(),
    kv_calls=(),
)

RELEASE_0_7_0 = Table(
    subcommands={},
    plain_commands=(),
    calls=f"""
raftproof run --set drive=server --set phase=soak --runs 1 --steps 10 --json
raftproof replay 0.7.0/traces/node_preemption.textproto --json
raftproof replay 0.7.0/traces/server_faults.textproto --json
raftproof explain power_cut
raftproof wal verify 0.7.0/forced --json
throwing_counter replay 0.7.0/traces/counter.min.textproto --json
bank run --no-calls-first {SHORT} --json
ci/campaign --program raftproof --store half {SMALL} --runs 2 --shard 1/2 --json
ci/campaign report --program raftproof --store half --out shard_report
""",
    requests=(),
    kv_calls=(),
)

TABLES = {"0.3.0": RELEASE_0_3_0, "0.4.0": RELEASE_0_4_0, "0.5.0": RELEASE_0_5_0,
          "0.6.0": RELEASE_0_6_0, "0.7.0": RELEASE_0_7_0}

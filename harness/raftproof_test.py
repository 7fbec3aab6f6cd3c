#!/usr/bin/env python3
"""raftproof takes what fuzzers leave as it is, and says the same every time.

    raftproof_test.py RAFTPROOF PLANTED FILE...

PLANTED is raftproof with a bug; files are traces and inputs of schedule_fuzz.
"""

import fcntl
import json
import os
import pathlib
import pty
import re
import shutil
import signal
import struct
import subprocess
import sys
import termios

from harness.support.case_filter import STATISTICS, selected
from harness.support.stored_traces import facts, flaws, is_of_servers, is_of_the_node, why_unfit

RAFTPROOF = sys.argv[1]
PLANTED = sys.argv[2]
FILES = sys.argv[3:]
TEMPORARY = pathlib.Path(os.environ["TEST_TMPDIR"])


def raftproof(*arguments, environment=None, program=RAFTPROOF, given=None):
    """`given` is what it finds on its standard input."""
    done = subprocess.run((program, *arguments), text=True, env=environment,
                          input=given, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE)
    return done.returncode, done.stdout + done.stderr


def expect(got, code, text):
    if got[0] != code or text not in got[1]:
        sys.exit(f"expected {code} and '{text}', not {got}")


def falling():
    """Returns a short trace under which something falls."""
    out = TEMPORARY / "falling"
    if not out.exists():
        raftproof("run", "--set", "reuse_ids=1", "--seed", "33", "--until-violation",
                  "--no-minimize", "--out", out)
    trace, = set(out.glob("*.textproto")) - set(out.glob("*.min.textproto"))
    return trace


def replays_and_minimizes_what_fuzzers_leave():
    inputs = [name for name in FILES if not name.endswith(".textproto")]
    assert inputs, "no inputs of a fuzzer"
    # The fuzz target's own test replays the whole corpus.
    for name in sorted(inputs)[::len(inputs) // (60 if STATISTICS else 15) + 1]:
        crash = TEMPORARY / "crash-1"
        shutil.copyfile(name, crash)
        expect(raftproof("replay", crash, "--json"), 0, '"violation":null')
        expect(raftproof("replay", crash, "--verbose"), 0, ") Term:")
        for command, code, text in (("replay", 0, "actions, no violation"), ("view", 0, ""),
                                    ("minimize", 2, "the trace has no violation")):
            got = raftproof(command, crash)
            expect(got, code, text)
            assert got[1].count("crash-1: read as a fuzzer input with ") == 1


def replays_and_minimizes_what_falls_under_a_fuzzer():
    fell = 0
    crash = TEMPORARY / "crash-2"
    for name in FILES:
        if name.endswith(".textproto"):
            continue
        shutil.copyfile(name, crash)
        code, text = raftproof("replay", crash, "--json", program=PLANTED)
        assert (code == 1) == ('"violation":null' not in text), text
        if code == 0:
            continue
        fell += 1
        short = json.loads(raftproof("minimize", crash, "--json",
                                     program=PLANTED)[1].splitlines()[0])
        invariant = short["signature"].split(":")[0]
        again = raftproof("replay", short["trace"], program=PLANTED)
        expect(again, 1, f"{invariant} violated at action ")
        assert "differs" not in again[1], again
        expect(raftproof("view", crash, "--story", program=PLANTED), 0,
               f"Violation of {invariant}: ")
    assert fell > 0, "nothing falls with the bug"


def says_what_is_wrong_with_files():
    nearly = TEMPORARY / "nearly.textproto"
    nearly.write_text("format: 9\n")
    expect(raftproof("replay", nearly), 2, "unknown trace format 9")
    expect(raftproof("minimize", nearly), 2, "unknown trace format 9")
    expect(raftproof("replay", TEMPORARY / "none"), 2, "No such file")
    damaged = TEMPORARY / "damaged"
    damaged.write_bytes(falling().read_bytes() + b"\0")
    for command in ("replay", "view", "minimize"):
        expect(raftproof(command, damaged), 2, "/damaged: line ")
    expect(raftproof("replay", RAFTPROOF), 2, "is an executable, not a trace")
    expect(raftproof("wal"), 2, "missing log directory")
    expect(raftproof("wal", TEMPORARY / "none"), 2, "No such file")
    empty = TEMPORARY / "no_logs"  # `wal` searches below its argument.
    empty.mkdir()
    expect(raftproof("wal", "verify", empty), 2,
           "the directory contains no log")
    expect(raftproof("wal", "cut", TEMPORARY, "--after", "3"), 2, "--to")
    expect(raftproof("wal", "cut", empty, "--after", "3", "--to",
                     TEMPORARY / "copy"), 2, "the directory contains no log")


def takes_traces_from_pipes():
    trace = falling().read_text()
    for name in "-", "/dev/stdin":
        expect(raftproof("replay", name, given=trace), 1, "fingerprints match")
        expect(raftproof("view", name, "--story", given=trace), 0, "Violation ")
        expect(raftproof("minimize", name, given=trace), 2, "--out")
    short = TEMPORARY / "piped.textproto"
    expect(raftproof("minimize", "-", "--out", short, given=trace), 0, "from")
    assert short.exists()


def reads_all_logs_of_a_cluster_that_ran_on_one_machine():
    cluster = TEMPORARY / "cluster"
    for node in "kv-1", "kv-2":
        (cluster / node / "log").mkdir(parents=True)
    names = f"{cluster}/kv-1, {cluster}/kv-2"
    expect(raftproof("wal", cluster), 2,
           "kv-1/log: the directory contains no log")
    expect(raftproof("wal", "verify", cluster), 2,
           "kv-2/log: the directory contains no log")
    expect(raftproof("wal", cluster, "--snapshots", cluster), 2, names)
    expect(raftproof("wal", "cut", cluster, "--after", "3", "--to",
                     TEMPORARY / "copy"), 2, names)


def helps_whoever_asks():
    whole = raftproof("--help")
    assert raftproof() == raftproof("help") == whole, whole
    expect(whole, 0, "Commands for a failing trace:\n  replay ")
    expect(whole, 0, "state machine")
    assert "Subcommands:" not in whole[1], whole
    one = raftproof("run", "--help")
    expect(one, 0, "  --strategy ")
    expect(raftproof("help", "run"), 0, "  --strategy ")
    expect(one, 0, "--jobs NUMBER=1         number of threads (1 to 256)")
    expect(one, 0, "--json                  print the report")
    expect(raftproof("explore", "--help-all"), 0, "order (breadth, depth)")
    expect(raftproof("--version"), 0, "raftproof 0.")
    expect(raftproof("--version", environment=dict(
        os.environ, RAFTPROOF_COMMIT="abc")), 0, " of abc\n")


def says_what_may_have_been_meant():
    said = raftproof("run", "--strategy", "swam")[1]
    assert said.endswith("did you mean 'swarm'?\n"), said
    for words, meant in ((("relpay",), "replay"), (("help", "veiw"), "view"),
                         (("run", "--sed", "3"), "--seed"),
                         (("run", "--strategy", "swram"), "swarm"),
                         (("run", "--set", "node=3"), "nodes"),
                         (("explore", "--set", "timeout=3"), "timeouts"),
                         (("explain", "leader", "electd"), "leader elected")):
        expect(raftproof(*words), 2, f"; did you mean '{meant}'?")
    expect(raftproof("run", "--set", "nodes=3", "--set", "nodes=5"), 2,
           "--set: nodes is set twice\n")
    expect(raftproof("run", "--runs", "1x"), 2, "like 500, 10k, 20M or 1e6")


def explains_what_it_reports():
    run = ("run", "--runs", "20", "--steps", "1e2", "--out", TEMPORARY)
    assert "leader elected" not in raftproof(*run)[1]
    code, text = raftproof(*run, "--counters")
    counters = re.findall(r"^  (\S.*?) {2,}\d+$", text, re.MULTILINE)
    assert code == 0 and len(counters) > 20, text
    for counter in counters:
        expect(raftproof("explain", counter), 0, f"{counter} (counter)\n    ")
    both = raftproof("explain", "lease_margin", "drive")
    expect(both, 0, "lease_margin (setting)")
    expect(both, 0, "drive (setting)")
    expect(raftproof("explain", "state_machines_agree"), 0,
           "Not with drive=node: A StateMachine")
    everything = raftproof("explain")
    for name in "no_panic (invariant)", "swarm (strategy)", "nodes (setting)":
        expect(everything, 0, f"\n{name}"[name == "no_panic (invariant)":])


def explains_to_programs():
    entries = json.loads(raftproof("explain", "--json")[1])
    program = entries.pop("program")
    assert "guided" in program["engines"] and "--from-runs" in program["options"]["explore"]
    assert "swarm" in [row["name"] for row in entries["strategies"]]
    text = raftproof("explain")[1]
    headings = re.findall(r"^\S", text, re.M)
    assert sum(map(len, entries.values())) == len(headings)
    chosen = json.loads(raftproof("explain", "--json", "drive")[1])
    drive, = chosen.pop("settings")
    assert drive["values"]["async"] == 2 and drive["max"] == 6, drive
    assert not any(chosen.values()), chosen
    expect(raftproof("explain", "disk", "full"), 0, "disk full (counter)")
    expect(raftproof("explain", "vote refused"), 0, "Needs: 2 nodes; labelled messages.")


def each_help_lists_its_own_exit_codes():
    for command, codes in dict(run="0123", explore="0123", replay="0123",
                               minimize="023", view="02", script="012",
                               bugs="02", explain="02").items():
        footer = raftproof(command, "--help")[1].split("Exit codes:")[1]
        assert re.findall(r"\s(\d)\s", footer) == list(codes), footer


def named_values_give_the_same_runs_as_numbers():
    def report(*settings):
        code, text = raftproof("run", "--runs", "5", "--json", "--out",
                               TEMPORARY, "--set", *settings)
        assert code == 0, text
        return json.loads(text)["milestones"]

    numbers = report("drive=2", "pre_vote=5", "check_quorum=511")
    assert report("drive=async", "pre_vote=1,3", "check_quorum=all") == numbers
    assert report("drive=sync", "pre_vote=1,3", "check_quorum=all") != numbers
    expect(raftproof("run", "--set", "drive=fast", "--out", TEMPORARY), 2,
           "--set: drive must be atomic, sync, async, late, disk, node or server")


def every_report_states_that_a_run_is_outside_the_fault_model():
    out = ("--out", TEMPORARY)
    quiet = ("run", "--runs", "1", "--steps", "1", *out)
    overlapping = ("explore", "--set", "timeouts=1", "terms=1", *out)
    trace = falling()
    for words in ((*quiet, "--set", "reuse_ids=on"), ("replay", trace),
                  ("minimize", trace), ("view", trace),
                  ("view", trace, "--story"), ("view", trace, "--mermaid"),
                  (*overlapping, "--set", "overlapping_changes=on",
                   "disable_conf_change_validation=all")):
        text = " ".join(raftproof(*words)[1].split())
        assert re.search(r"outside the fault model\. With (reuse_ids|"
                         r"overlapping_changes)=on", text), (words, text)
        if words[0] != "view":
            report = json.loads(raftproof(*words, "--json")[1])
            assert len(report["outside_fault_model"]) == 1, report
    for words in quiet, overlapping:
        assert "fault model" not in raftproof(*words)[1], words


def slow_to_minimize():
    """Returns a trace of 2000 ticks, none of which can go alone: a voter's
    clock runs so far ahead that it forgets a lease."""
    setup = dict(nodes=2, clients=1, keys=1, lease_reads=1, max_skew=10000,
                 check_quorum=511, election_tick=1000)
    lines = ["format: 1"]
    lines += [f'setup {{ name: "{name}" value: {value} }}'
              for name, value in setup.items()]
    lines += ["actions { verb: TICK node: 1 }"] * 1000
    lines += ["actions { verb: TIMEOUT node: 2 }"]
    for node, kind in ((2, "MsgVote"), (1, "MsgVoteResp"),
                       (2, "MsgHeartbeat"), (1, "MsgHeartbeatResp")):
        if kind == "MsgHeartbeat":
            lines += ["actions { verb: BEAT node: 2 }"]
        index = 1 if kind == "MsgVote" else 0
        lines += [f'actions {{ verb: DELIVER node: {node} peer: {3 - node} '
                  f'type: "{kind}" term: 2 index: {index} }}']
    lines += ["actions { verb: TICK node: 1 }"] * 1001
    lines += ["actions { verb: BEAT node: 2 }"]
    trace = TEMPORARY / "slow.textproto"
    trace.write_text("\n".join(lines) + "\n")
    return trace


def on_a_terminal(*arguments, columns, **environment):
    """Returns what a terminal of so many columns is sent."""
    terminal, end = pty.openpty()
    fcntl.ioctl(end, termios.TIOCSWINSZ, struct.pack("4H", 24, columns, 0, 0))
    environment = {"TERM": "xterm", **environment}
    process = subprocess.Popen((RAFTPROOF, *arguments), stdout=end, stderr=end,
                               env=environment)
    os.close(end)
    told = b""
    while True:
        try:
            told += os.read(terminal, 4096)
        except OSError:  # The other end was closed.
            break
    os.close(terminal)
    process.wait()
    return told.decode()


def keeps_to_the_width_and_the_colours_of_a_terminal():
    run = ("run", "--for", "2s", "--out", TEMPORARY / "coloured")
    told = on_a_terminal(*run, columns=40)
    progress = re.findall(r"\r([^\r\n]+)\x1b\[K", told)
    assert progress and max(map(len, progress)) == 39, progress
    assert "\x1b[32mno violation\x1b[0m" in told, told
    assert "\x1b[32m" not in on_a_terminal(*run, columns=80, NO_COLOR="1")
    fell = on_a_terminal("replay", falling(), columns=80)
    assert "\x1b[31mmatch_is_durable violated\x1b[0m at action" in fell, fell


def interrupted_at_its_first_progress(*arguments):
    """Returns the exit code and what was printed on stdout. Progress is for
    terminals."""
    terminal, stderr = pty.openpty()
    with open(TEMPORARY / "stdout", "w+") as stdout:
        process = subprocess.Popen((RAFTPROOF, *arguments), stdout=stdout,
                                   stderr=stderr)
        os.close(stderr)
        told = b""
        while True:
            try:
                read = os.read(terminal, 4096)
            except OSError:  # The other end was closed.
                break
            if b"actions left" not in told and b"actions left" in told + read:
                process.send_signal(signal.SIGINT)
            told += read
        os.close(terminal)
        code = process.wait()
        stdout.seek(0)
        return code, stdout.read()


def minimizing_that_is_interrupted_ends_with_what_it_has():
    trace, short = slow_to_minimize(), TEMPORARY / "short.textproto"
    minimize = ("minimize", trace, "--out", short)
    code, text = interrupted_at_its_first_progress(*minimize)
    # A very quick machine may be done before the signal comes.
    assert code == (3 if "(interrupted; may not be minimal)" in text else 0)
    expect(raftproof("replay", short), 1, "leases_rest_on_promises violated")
    code, text = interrupted_at_its_first_progress(*minimize, "--json")
    assert code == (3 if json.loads(text)["interrupted"] else 0), text


def minimizes_what_falls_now_and_says_that_it_is_not_what_was_stored():
    text = falling().read_text()
    fell = falling().name.rsplit("-", 1)[0]
    changed = TEMPORARY / "changed.textproto"
    for old, new, warning in (
            (r"(fingerprints: \[\d+, )\d+", r"\g<1>7",
             "the fingerprints differ from action 2 on; the trace was edited "
             "or comes from another version"),
            (f'"{fell}"', '"progress"',
             "the trace records a violation of progress")):
        changed.write_text(re.sub(old, new, text))
        code, said = raftproof("minimize", changed)
        assert code == 0 and f"Violation of {fell}: " in said, said
        assert said.count("raftproof minimize: ") == 1, said
        expect((code, said), 0, f"minimize: {changed}: {warning}\n")
    assert "raftproof minimize: " not in raftproof("minimize", falling())[1]


# What the options for output name may be no file, or lead to one.
def writes_into_what_is_no_file():
    trace = falling()
    story = pathlib.Path(json.loads(raftproof("minimize", trace, "--json")[1])
                         ["story"]).read_text()
    page, pipe, link = (TEMPORARY / name for name in ("page", "pipe", "link"))
    os.mkfifo(pipe)
    link.symlink_to(page)
    for arguments, begins in ((("view", trace, "--html"), b"<!DOCTYPE html>"),
                              (("minimize", trace, "--out"), b"# proto-file")):
        expect(raftproof(*arguments, link), 0, "")
        assert link.is_symlink() and page.read_bytes().startswith(begins)
        read = TEMPORARY / "read"  # Not a pipe, which a long page would fill.
        with open(read, "wb") as file:
            reader = subprocess.Popen(("cat", pipe), stdout=file)
        expect(raftproof(*arguments, pipe), 0, "")
        assert reader.wait(timeout=60) == 0
        assert read.read_bytes() == page.read_bytes()
        assert pipe.is_fifo()
        expect(raftproof(*arguments, TEMPORARY / "no" / "file"), 2,
               "no/file: No such file or directory")
        expect(raftproof(*arguments, TEMPORARY), 2, ": Is a directory")
    assert (TEMPORARY / "link.story.txt").read_text() == story
    expect(raftproof("view", trace, "--html", trace), 2,
           "not an earlier report; refusing to overwrite it")
    assert not (TEMPORARY / "pipe.story.txt").exists()


# By the exit code, too. Without fingerprints the library may have been mended
# since.
def says_where_a_replay_contradicts_the_trace():
    text = falling().read_text()
    fell = falling().name.rsplit("-", 1)[0]
    changed = TEMPORARY / "changed"

    def replay_with(old, new, code, line):
        assert old in text, old
        changed.write_text(text.replace(old, new))
        expect(raftproof("replay", changed), code, line)

    replay_with(f'invariant: "{fell}"', 'invariant: "progress"', 3,
                "\nthe trace records a violation of progress\n")
    replay_with("no_ops: ", "no_ops: 9", 3, "no-ops, but the replay had ")
    replay_with('name: "leader elected" count: ',
                'name: "leader elected" count: 9', 3,
                "of 'leader elected', but the replay had ")
    head, _, last = text.rpartition("actions {")
    changed.write_text(head + "actions {\n")
    expect(raftproof("replay", changed), 2, "the trace is truncated")
    # The action before the last one is the wipe, which is a violation by itself.
    shorter = head.rpartition("actions {")[0] + last[last.index("\n") + 1:]
    shorter = re.sub(r", \d+, \d+\]\n", "]\n", shorter)
    changed.write_text(shorter)
    expect(raftproof("replay", changed), 2, "is truncated or was edited")
    shorter = re.sub(r"action_count: .*\n", "", shorter)
    silent = f"the trace records a violation of {fell}\n"
    for kept in shorter, re.sub(r"fingerprints: .*\n", "", shorter):
        changed.write_text(kept)
        code, said = raftproof("replay", changed)
        assert "actions, no violation\n" in said and silent in said, said
        report = json.loads(raftproof("replay", changed, "--json")[1])
        said = f"the trace records a violation of {fell}"
        assert said in report["contradictions"], report


def prints_the_facts_of_a_trace_however_it_is_formatted():
    trace = TEMPORARY / "facts.textproto"
    trace.write_text("""format:1 strategy:'calm' setup<value:5 name:'drive'>
        actions:[{verb:TICK node:1},{verb:MEND}] fingerprints:7 fingerprints:8
        subject{name:'x' without:'y' options{name:'size' value:'2'}} isolation_ms:9
        violation{invariant:'progress'} milestones{name:'a' count:1} accepted_no_ops:0""")
    recorded = facts(RAFTPROOF, trace)
    assert is_of_the_node(recorded) and recorded.pop("settings")["size"] == "2", recorded
    assert recorded == {
        "actions": 2, "strategy": "calm", "invariant": "progress", "fingerprints": 2,
        "goals": ["a"], "no_ops": 0, "accepted_no_ops": 0, "isolated": True,
        "subject": "x", "without": ["y"]}, recorded
    trace.write_text("format: 1 actions {")
    expect(raftproof("replay", trace, "--facts"), 2, "truncated")


def copies_a_trace_without_its_fingerprints_or_with_its_goals():
    copy, kept = TEMPORARY / "stripped.textproto", TEMPORARY / "kept.textproto"
    recorded = facts(RAFTPROOF, falling())
    assert recorded["fingerprints"] and recorded["goals"], recorded
    expect(raftproof("replay", falling(), "--strip", copy), 0, "")
    assert facts(RAFTPROOF, copy) == recorded | {"fingerprints": 0, "goals": [], "no_ops": 0}
    expect(raftproof("replay", copy, "--keep", kept), 1, f"{recorded['invariant']} violated")
    assert not kept.exists()
    copy.write_text("""format: 1 actions { verb: TIMEOUT node: 1 } actions { verb: RESTART node: 1 }
        actions { verb: SETTLE } fingerprints: [1, 2, 3] milestones { name: "disk full" count: 1 }""")
    report = json.loads(raftproof("replay", copy, "--keep", kept, "--json")[1])
    assert report["recorded"]["goals"] == ["disk full"] and not why_unfit(report), report
    report = json.loads(raftproof("replay", kept, "--json")[1])
    assert "leader elected" in report["recorded"]["goals"] and not [*flaws(report)], report
    assert report["recorded"]["no_ops"] == 1, report
    expect(raftproof("replay", copy, "--keep", TEMPORARY / "none/kept"), 2, "none/kept")


# Another environment moves the stack and, with it, what addresses are.
def two_processes_give_the_same_fingerprints_at_every_step():
    other = dict(os.environ, SOMETHING="x" * 4097, MALLOC_PERTURB_="85")
    steps = 0
    # A trace of servers takes up to seconds, so the first one is the sample.
    slow = [name for name in FILES
            if name.endswith(".textproto") and is_of_servers(facts(RAFTPROOF, name))]
    for name in FILES:
        if name in slow[1:] and not STATISTICS:
            continue
        first = raftproof("replay", name, "--fingerprints")
        second = raftproof("replay", name, "--fingerprints",
                           environment=other)
        if first != second:
            sys.exit(f"{name}: two processes differ:\n{first}\n{second}")
        steps += first[1].count("\n") - 1
    assert steps > 100, f"only {steps} steps"


def explores_and_says_with_what_result():
    bounds = ("--set", "timeouts=1", "--set", "terms=1")
    out = ("--out", TEMPORARY)
    expect(raftproof("explore", *bounds, *out), 0, "all states were explored")
    expect(raftproof("explore", *bounds, "--set", "states=1", *out), 1,
           "the model has 109 states, not 1")
    expect(raftproof("explore", "--set", "timeouts=9", "--states", "99", *out),
           3, "undecided: the state limit was reached")
    model = TEMPORARY / "bad.model"
    model.write_text("nodes=3\nfoo=2\n")
    expect(raftproof("explore", model, *out), 2,
           "bad.model:2: unknown setting 'foo'")


def a_count_of_other_semantics_is_only_a_warning():
    model = TEMPORARY / "counted.model"

    def explore(lines, *more):
        model.write_text("timeouts=1\nterms=1\n" + lines)
        return raftproof("explore", model, "--out", TEMPORARY, *more)

    now = json.loads(explore("", "--json")[1])["semantics"]
    expect(explore(f"states=1\nsemantics={now}\n"), 1, "109 states, not 1")
    expect(explore("states=1\n"), 0, "warning: the model has 109 states, and "
           "its file has 1 from an unknown semantics version")
    for other in (now - 1, now + 1):
        expect(explore(f"states=1\nsemantics={other}\n"), 0,
               f"has 1 from semantics version {other}")
    expect(explore("states=1\nsemantics=0\n", "--set", "states=1"), 1,
           "109 states, not 1")
    assert "warning" not in explore("states=109\n")[1]


def a_count_is_compared_only_for_the_search_that_it_describes():
    model, file = TEMPORARY / "described.model", TEMPORARY / "described"

    def explore(lines, more):
        model.write_text("timeouts=1\nterms=1\n" + lines)
        return raftproof("explore", model, "--out", TEMPORARY, *more.split())

    now = json.loads(explore("", "--json")[1])["semantics"]
    wrong = f"states=1\nsemantics={now}\n"
    for other in ("--order depth --set depth=5", "--set depth=5",
                  "--set deviations=1", "--set node_symmetry=0",
                  "--set in_flight=3", "--set nodes=2", "--set beats=1"):
        for lines in (wrong, "states=1\n"):
            said = explore(lines, other)
            expect(said, 0, "states=1 is not compared")
            assert "warning" not in said[1], said
        expect(explore(wrong, other + " --set states=2"), 1, "not 2")
    expect(explore(wrong + "depth=5\n", "--set depth=0"), 0, "not compared")
    expect(explore(wrong + "depth=5\n", "--order depth"), 1, "not 1")
    for same in ("--set terms=1", "--set partial_order=0", "--set settle=50",
                 "--order depth --set depth=99", "--jobs 2 --without-memo"):
        expect(explore(wrong, same), 1, "109 states, not 1")
    for more, code, text in (("", 1, "not 1"),
                             ("--set depth=7", 0, "not compared")):
        expect(explore(wrong, f"{more} --states 9 --checkpoint {file}"), 3,
               "undecided")
        expect(explore(wrong, f"{more} --resume {file}"), code, text)
        file.unlink(missing_ok=True)


# What it counts, with a checkpoint in the middle or without.
def goes_on_with_an_exploration_from_its_checkpoint():
    file, cut = TEMPORARY / "checkpoint", TEMPORARY / "cut"
    explore = ("explore", "--set", "timeouts=1", "--set", "proposals=1",
               "--set", "in_flight=3", "--json", "--out", TEMPORARY)
    whole = json.loads(raftproof(*explore)[1])
    limit = str(whole["states"] // 2)
    expect(raftproof(*explore, "--states", limit, "--checkpoint", file), 3,
           '"verdict":"inconclusive"')
    saved = file.read_bytes()
    expect(raftproof(*explore, "--states", "9", "--checkpoint", file), 2,
           "continue it with --resume")
    assert file.read_bytes() == saved
    cut.write_bytes(saved[:-9])
    expect(raftproof(*explore, "--resume", cut), 2,
           "cut: the checkpoint is truncated or corrupt\n")
    expect(raftproof(*explore, "--set", "drops=1", "--resume", file), 2,
           "checkpoint: the checkpoint is for another model\n")
    expect(raftproof(*explore, "--checkpoint-every", "1s"), 2,
           "--checkpoint-every needs --checkpoint\n")
    code, text = raftproof(*explore, "--resume", file)
    resumed = json.loads(text)
    for count in ("reason", "states", "transitions", "depth", "levels"):
        assert resumed[count] == whole[count], f"{count} differs: {text}"
    assert code == 0 and whole["states"] > 256, whole


# In a setup beyond the fault atlas, where something does.
def minimizes_one_of_each_that_falls():
    out = TEMPORARY / "campaign"
    run = ("run", "--set", "reuse_ids=1", "--runs", "300", "--steps", "500",
           "--json", "--out", out)
    code, text = raftproof(*run)
    fallen = json.loads(text.splitlines()[0])["violations"]
    assert code == 1 and len(fallen) > 1, text
    for one in fallen:
        minimized = one["minimized"]
        expect(raftproof("replay", minimized["trace"]), 1, one["invariant"])
        story = pathlib.Path(minimized["story"]).read_text()
        assert f"Violation of {one['invariant']}: " in story, story
        whole = out / f"{one['invariant']}-{one['seed']}.textproto"
        assert whole.read_text().count("actions {") > minimized["actions"]
    code, text = raftproof(*run, "--no-minimize")
    assert code == 1 and "minimized" not in text, text


def prints_what_pct_guarantees_at_the_depth_that_is_chosen():
    run = ("run", "--runs", "2", "--steps", "100", "--nodes", "3", "--set",
           "learners=0", "--set", "spares=0", "--out", TEMPORARY)
    pct = (*run, "--strategy", "pct")
    nine = "PCT with at most 9 links and nodes, 100 steps and depth "
    expect(raftproof(*pct), 0, nine + "4:")
    expect(raftproof(*pct, "--depth", "1"), 0, nine + "1:")
    expect(raftproof(*pct, "--depth", "1"), 0,
           "at least 0.11 per run, and 0.21 over 2 runs\n")
    expect(raftproof(*pct, "--depth", "16"), 0,
           "at least 1.1e-31 per run, and 2.2e-31 over 2 runs\n")
    for wrong in ("0", "17", "-1", "x"):
        expect(raftproof(*pct, "--depth", wrong), 2, "--depth")
    needs = "raftproof run: --depth needs --strategy pct\n"
    expect(raftproof(*run, "--depth", "2"), 2, needs)
    expect(raftproof(*run, "--strategy", "swarm", "--depth", "2"), 2, needs)


def needs_only_what_a_campaign_installs():
    libraries = subprocess.run(["ldd", RAFTPROOF], check=True, text=True,
                               stdout=subprocess.PIPE).stdout
    assert "libc.so" in libraries and "libssl" not in libraries, libraries


def main():
    tests = (a_count_is_compared_only_for_the_search_that_it_describes,
             a_count_of_other_semantics_is_only_a_warning,
             copies_a_trace_without_its_fingerprints_or_with_its_goals,
             each_help_lists_its_own_exit_codes,
             every_report_states_that_a_run_is_outside_the_fault_model,
             explains_to_programs,
             explains_what_it_reports,
             explores_and_says_with_what_result,
             goes_on_with_an_exploration_from_its_checkpoint,
             helps_whoever_asks,
             keeps_to_the_width_and_the_colours_of_a_terminal,
             minimizes_one_of_each_that_falls,
             minimizes_what_falls_now_and_says_that_it_is_not_what_was_stored,
             minimizing_that_is_interrupted_ends_with_what_it_has,
             named_values_give_the_same_runs_as_numbers,
             needs_only_what_a_campaign_installs,
             prints_the_facts_of_a_trace_however_it_is_formatted,
             prints_what_pct_guarantees_at_the_depth_that_is_chosen,
             reads_all_logs_of_a_cluster_that_ran_on_one_machine,
             replays_and_minimizes_what_fuzzers_leave,
             replays_and_minimizes_what_falls_under_a_fuzzer,
             says_what_is_wrong_with_files,
             says_what_may_have_been_meant,
             says_where_a_replay_contradicts_the_trace,
             takes_traces_from_pipes,
             two_processes_give_the_same_fingerprints_at_every_step,
             writes_into_what_is_no_file)
    tests = selected(tests)
    for test in tests:
        test()
    print(f"{len(tests)} passed, 0 failed")


if __name__ == "__main__":
    main()

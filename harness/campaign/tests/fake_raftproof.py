"""Stands for raftproof in tests of campaigns: it answers in the same form, and
a thousand runs take it a second.

`write` makes a program. With a bug, one run in `every` falls, and the traces of
this bug fall again; without it they are silent, or stale if they have that word. One that stays ends only when it
is asked to. One that `hangs` in a command makes the file PROGRAM.hangs there.
One with a `workload` is the program of a state machine.
"""

import pathlib
import sys
import textwrap

# The record of a search that passed.
SEARCH = {"verdict": "passed", "reason": "", "ended_by_itself": True, "applied_actions": 1,
          "ineffective": {}, "histories": 0, "undecided_histories": 0, "reached": []}
PROGRAM = '''#!/bin/sh
""":"
exec "{python}" -S "$0" "$@"
"""
# Importing json, hashlib and signal would take three quarters of a call.
import _json, _signal as signal, posix as os, sys, time
try:
    from _sha256 import sha256
except ImportError:
    from hashlib import sha256

def dumps(value):
    if isinstance(value, dict):
        return "{{%s}}" % ", ".join(dumps(key) + ": " + dumps(value[key]) for key in value)
    if isinstance(value, list):
        return "[%s]" % ", ".join(map(dumps, value))
    if isinstance(value, str):
        return _json.encode_basestring_ascii(value)
    return "null" if value is None else str(value).lower()

BUG, EVERY, DIES, STAYS = {bug!r}, {every}, {dies}, {stays}
SEARCH, WORKLOAD = {search!r}, {workload!r}
words = sys.argv[2:]
OUTSIDE = ["reused ids"] * ("reuse_ids=on" in words)

def option(name, default=None):
    for word in words:
        if word.startswith(name + "="):
            return word[len(name) + 1:]
    return words[words.index(name) + 1] if name in words else default

def trace(seed, length):
    lines = ['format: 1', 'seed: %d' % seed, 'bug: %s' % BUG] + ['outside'] * len(OUTSIDE)
    return "\\n".join(lines + ["actions {{ verb: TICK }}"] * length) + "\\n"

def violation(bug):
    return dict(invariant=bug, evidence="of 1 and 2",
                signature=bug + ": of # and #")

def replay():
    text = open(words[0]).read()
    recorded = dict(actions=text.count("actions {{"), no_ops=0, isolated=False, subject=None,
                    without=[], settings=dict(drive="atomic"))
    if "--facts" in words:
        return recorded
    if "--keep" in words:
        open(option("--keep"), "w").write(trace(3, recorded["actions"]))
    elif "fingerprints: [0]" in text and not {{"--ignore-fingerprints", "--regression"}} & set(words):
        return dict(violation=None, differs_at=1)
    fell = BUG and "bug: %s\\n" % BUG in text
    seed = int(text.split("seed: ")[1].split()[0])
    stale = "some actions do not apply" * (not fell and "stale" in text)
    same = option("--signature") in (None, violation(BUG)["signature"])
    return dict(violation=violation(BUG) if fell else None, seed=seed,
                result=("same" if same else "other") if fell else "stale" if stale else "pass",
                findings=[dict(violation(BUG), own_seed=True, trace=words[0])] * bool(fell),
                why_stale=stale, lacks_check=False,
                strategy="calm", outside_fault_model=["reused ids"] * ("outside" in text), actions=3, no_ops=0,
                milestones=dict(elected=2), recorded=recorded)

def minimize():
    out = option("--out")
    open(out, "w").write(trace(7, 2) + "outside\\n" * ("outside" in open(words[0]).read()))
    story = out.replace(".textproto", ".story.txt")
    open(story, "w").write("A node <b>fell</b>.\\n")
    return dict(actions=2, trace=out, story=story)

def run():
    stop = []
    signal.signal(signal.SIGTERM, lambda *_: stop.append(1))
    first, most = int(option("--seed", 1)), int(option("--runs", 1000))
    end = time.monotonic() + float(option("--for", "9s")[:-1])
    runs, fell, seeds, looked = 0, [], {{}}, 0
    if "--guide" in words:
        open(option("--guide"), "w").write("{{}}")
    while runs < most and not stop and time.monotonic() < end:
        seed = first + runs
        runs += 1
        drawn = int(sha256(str(seed).encode()).hexdigest(), 16)
        if seed % 16 == 0:
            looked += 1
            # Small numbers are common, large ones rare.
            for feature in set((drawn >> 8 * i) % 2 ** (i + 2)
                               for i in range(8)):
                seeds["%x" % feature] = (
                    seeds.get("%x" % feature, []) + [seed])[:3]
        if BUG and drawn % EVERY == 0:
            path = "%s/%s-%d.textproto" % (option("--out"), BUG, seed)
            if not fell:
                open(path, "w").write(trace(seed, 40 + drawn % 9))
                fell.append(dict(violation(BUG), times=0, seed=seed, length=40,
                                 outside_fault_model=OUTSIDE, trace=path, replays=True))
            fell[0]["times"] += 1
            if "--until-violation" in words:
                break
        if DIES and runs > 2:
            print("terminate called: no entry 7", file=sys.stderr)
            os.abort()
        if runs % 10 == 0:
            time.sleep(0.01)
    while STAYS and "--for" in words and not stop:
        time.sleep(0.01)
    return dict(
        runs=runs, actions=runs * 100, search=SEARCH, committed=7, runs_outside_fault_model=runs * len(OUTSIDE),
        milestones=dict(elected=runs, seen_never=0),
        could_reach=dict(elected=dict(actions=runs * 100, enough=1000),
                         seen_never=dict(actions=runs * 100, enough={enough})),
        discovery=dict(runs=looked, seeds=seeds),
        violations=fell)

if sys.argv[1] == {hangs!r}:
    open(sys.argv[0] + ".hangs", "w").close()
    time.sleep(100)
if sys.argv[1] == "--version":
    print("raftproof 0 with " + WORKLOAD if WORKLOAD else "raftproof 0 of nothing")
    sys.exit(0)
if sys.argv[1] == "explain":
    assert words == ["--json"], words
    print(dumps(dict(strategies=[dict(name="calm"), dict(name="wild")],
                          program=dict(stop_signal="SIGTERM",
                                       options=dict(explore=["--from-runs"] * {explores},
                                                    rapidcheck=["--runs"],
                                                    replay=["--signature"] * {is_current})),
                          invariants=[dict(name="soft")],
                          **dict(subject=WORKLOAD) if WORKLOAD else {{}})))
    sys.exit(0)
if sys.argv[1] == "view":
    open(option("--html"), "w").write("a page")
    sys.exit(0)
if "--wrong" in words:
    print("raftproof run: --wrong: unknown; see --help", file=sys.stderr)
    sys.exit(2)
def explore():
    return dict(search=SEARCH, reason="", states=9, transitions=20,
                from_runs=dict(seeds=1, run_actions=100))

if sys.argv[1] == "rapidcheck":
    print(dumps(dict(run(), violation=None, ignored=[])))
    sys.exit(0)
if "--fingerprints" in words:
    wavers = b"WAVERS" in open(words[0], "rb").read()
    print(1, time.monotonic_ns() if wavers else 7)
    sys.exit(0)

commands = dict(run=run, replay=replay, minimize=minimize, explore=explore)
print(dumps(commands[sys.argv[1]]()))
'''


def write(path, bug="", every=300, dies=False, stays=False, enough=10**9,
          hangs="", explores=False, workload="", is_current=True):
    """Writes the program. Returns its path."""
    path = pathlib.Path(path)
    path.write_text(textwrap.dedent(PROGRAM).format(
        python=sys.executable, bug=bug, every=every, dies=dies,
        stays=stays, enough=enough, hangs=hangs, explores=explores, search=SEARCH,
        workload=workload, is_current=is_current))
    path.chmod(0o755)
    return path

"""What no run has seen, with the run that came nearest: a list to work off.

Parts that were never seen together: a message, a role and a membership;
two milestones; two settings. Some of them cannot be, and who knows that says so
nowhere: they stay at the end of the list, for nothing comes near them.
"""

import collections
import itertools
import re

from harness.campaign import called, sightings

STRATEGY = re.compile(r" --strategy (\w+)")
# What is missed even if no run has it at all, as harness/run/sights.cc names it.
MEETING = (
    ("MsgApp", "MsgAppResp", "MsgHeartbeat", "MsgHeartbeatResp", "MsgPreVote",
     "MsgPreVoteResp", "MsgProp", "MsgReadIndex", "MsgReadIndexResp", "MsgSnap",
     "MsgTimeoutNow", "MsgTransferLeader", "MsgVote", "MsgVoteResp"),
    ("StateFollower", "StatePreCandidate", "StateCandidate", "StateLeader"),
    ("voter", "learner", "no member", "joint voter", "joint learner",
     "joint no member"))


def parts_of(known):
    """The sightings of one kind, by their parts."""
    return {tuple(name.split("|")[1:]): lowest
            for name, lowest in known.items()}


def never_together(known):
    """Rows of the meetings that no run had: the parts, a run that has seen most
    of them, and what it saw instead. First those that most is near to."""
    seen, rows = parts_of(known), []
    values = [{*column, *named} for column, named in zip(zip(*seen), MEETING)]
    for parts in set(itertools.product(*values)) - set(seen) if seen else ():
        apart = {one: sum(a != b for a, b in zip(one, parts)) for one in seen}
        # The rarest: its runs are the least ordinary ones.
        nearest = min(seen, key=lambda one: (apart[one], len(seen[one]), one))
        rows.append({"parts": parts, "near": list(apart.values()).count(1),
                     "instead": nearest,
                     "run": sightings.command_of(seen[nearest][0])})
    return sorted(rows, key=lambda row: (-row["near"], row["parts"]))


def rarest_of_each(seen):
    """The rarest pair that each part was seen in, and a run of that."""
    return {part: (pair, lowest[0]) for pair, lowest in sorted(
        seen.items(), key=lambda row: -len(row[1])) for part in pair}


def never_reached(known, times, could):
    """Milestones that no run has reached, though its actions could have: those
    first that most could, with the reached one that has most words in common
    (the rarest of them), and a run of that."""
    runs = rarest_of_each(parts_of(known))
    rows = []
    for name in sorted(set(could) - {name for name in times if times[name]},
                       key=lambda name: (-could[name][0], name)):
        nearest = max(sorted(runs), default="", key=lambda other: (
            len(set(name.split()) & set(other.split())), -times.get(other, 0)))
        rows.append({"name": name, "actions": could[name][0],
                     "nearest": nearest, "run": nearest and
                     sightings.command_of(runs[nearest][1])})
    return rows


def never_paired(known, times=None):
    """The same of two things each, whose order says nothing: all pairs of those
    that were seen at all, the most common first. `times` is how often each was;
    if nobody knows, those are common that were seen beside many."""
    seen = parts_of(known)
    times = times or collections.Counter(itertools.chain(*seen))
    runs, rows = rarest_of_each(seen), []
    for pair in itertools.combinations(sorted(runs), 2):
        if pair in seen or excludes(*pair):
            continue
        rarer = min(pair, key=lambda part: times.get(part, 0))
        instead, run = runs[rarer]
        rows.append({"parts": pair, "common": times.get(rarer, 0),
                     "instead": instead, "run": sightings.command_of(run)})
    return sorted(rows, key=lambda row: (-row["common"], row["parts"]))


def never_set(known, settings):
    """Settings that no run had, with another of the same field that one had,
    and a run of that."""
    runs, rows = rarest_of_each(parts_of(known)), []
    for name in sorted(set(settings) - set(runs)):
        nearest = min((other for other in runs if excludes(name, other)),
                      key=lambda other: (distance(name, other), other),
                      default="")
        rows.append({"name": name, "nearest": nearest, "run": nearest and
                     sightings.command_of(runs[nearest][1])})
    return rows


def distance(one, other):
    """Of two values of one setting; 0 unless they are numbers."""
    a, b = (name.partition("=")[2] for name in (one, other))
    return abs(int(a) - int(b)) if a.isdigit() and b.isdigit() else 0


def excludes(one, other):
    """Two values of one setting."""
    return "=" in one and one.partition("=")[0] == other.partition("=")[0]


def runs_of_engines(known):
    """Of each strategy a run that has seen what few have."""
    found = {}
    for lowest in sorted(known.values(), key=len):
        for run in lowest:
            if strategy := STRATEGY.search(run):
                found.setdefault(strategy[1], sightings.command_of(run))
    return found


def blockers(coverage, runs):
    """Functions that were never called and branches that always went one way,
    in the files of which most was reached, with who comes nearest: the engine
    that reaches most of that file, and a run of it (`runs`, by engine)."""
    if coverage is None:
        return [], []
    reach = {}
    for place, row in coverage["functions"].items():
        by = reach.setdefault(place.split(":")[0], {})
        for engine in row["by"]:
            by[engine] = by.get(engine, 0) + 1

    def nearest(place):
        by = reach.get(place.split(":")[0])
        if not by:
            return {"nearest": "", "run": ""}
        engine = max(sorted(by), key=by.get)
        return {"nearest": engine, "run": runs.get(
            engine, f"{called.CAMPAIGN} --engines {engine}")}

    def covered(row):
        lines, total = coverage["files"][row["place"].split(":")[0]]
        return -lines / max(total, 1), row["place"]

    functions = [{"place": place, "name": row["name"],
                  "lines": row["end"] - int(place.rsplit(":", 1)[1]) + 1,
                  **nearest(place)}
                 for place, row in coverage["functions"].items()
                 if not row["by"]]
    branches = [{"place": place, "what": what, **nearest(place)}
                for place, what in coverage["branches"].items()]
    return sorted(functions, key=covered), sorted(branches, key=covered)


def unseen(known, milestones, coverage, could, settings):
    """All lists. `milestones` are how often each was reached, `could` the
    actions that could have, `settings` all that runs can have."""
    kinds = sightings.by_kind(known)
    meetings, pairs, had = (kinds[kind] for kind in sightings.KINDS[1:])
    functions, branches = blockers(coverage, runs_of_engines(known))
    return {"meetings": never_together(meetings),
            "milestones": never_reached(pairs, milestones, could),
            "pairs of milestones": never_paired(pairs, milestones),
            "settings": never_set(had, settings),
            "pairs of settings": never_paired(had),
            "functions": functions, "branches": branches}

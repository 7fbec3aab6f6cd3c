"""All that a report says, in whatever form, as one table."""

import datetime

from harness.campaign import attempts, failure, falls, goals, guides, runs, trace_set, verdict, wording, work
from harness.campaign.merge import doubled
from harness.campaign.report import estimate, pages
from harness.campaign.report.tree import tree_of
from harness.campaign.report.unseen import unseen

ORDER = (falls.NEW, falls.RETURNED, falls.FLAKY, falls.KNOWN, falls.FIXED)
EVIDENCE = 2000  # Letters of it.
CURVE_POINTS = 6000  # Of all campaigns together, but at least 1 each.


def day(time):
    """A moment, as text."""
    return datetime.datetime.fromtimestamp(time, datetime.timezone.utc
                                           ).strftime("%Y-%m-%d %H:%M")


def row_of_fall(store, trace, night, stored, red=False):
    """`night` has the campaigns that the report judges, and `stored` all."""
    name, record, first = trace.name, trace.record, trace.record["first"]
    labels = [run["states"][name] for run in verdict.renamed(store, night) if name in run["states"]]
    state = min(labels, key=ORDER.index) if labels else trace_set.label(trace_set.traces(store, name, record))
    times = sum(record["former"].values()) + sum(run["times"].get(name, 0) for run in stored)
    return {
        "name": name, "state": state, "red": red,
        "heading": failure.heading(trace, state, times), "account": failure.account(trace),
        "signature": record["signature"], "kind": record["kind"],
        "former_signatures": sorted(record["former"]),
        "title": wording.title(record), "headline": wording.headline(record),
        "inside_atlas": record["inside_atlas"], "times": times,
        "first": day(first["time"]), "last": day(record["last"]),
        **{key: first[key] for key in ("engine", "seed", "commit", "version")},
        "black_box": record["black_box"],
        "command": failure.first_run(store, record),
        "see": failure.command(store, trace),
        "evidence": first["evidence"][:EVIDENCE],
        "exhibit": trace.path and str(trace.path.relative_to(store.path)),
        "file": pages.file_of(trace), "page": None,  # Beside the report: see pages.py.
        "replay": pages.replay_command(store, trace), "story": trace.story}


def history_of(row):
    """When and how a violation was seen, in a sentence."""
    if not row["engine"]:
        return "No search of this store has found it."
    when = (f"at {row['first']}" if row["first"] == row["last"]
            else f"between {row['first']} and {row['last']}")
    commit = f" at commit {row['commit']}" if row["commit"] else ""
    return f"Seen {when} UTC, first by {row['engine']}{commit}."


def reached(night):
    """Milestones by how often they were reached, with the actions that could
    have."""
    counts, could = {}, {}
    for run in night:
        goals.add_counts(counts, run["milestones"])
        goals.add_could(could, run["could"])
    return {name: {"times": counts.get(name, 0), "actions": could[name][0],
                   "enough": could[name][1]} for name in sorted(could)}


def silent_runs(night):
    """Runs of clusters: an input of a fuzz target is none, and has no actions.
    One that fell ended there, and may have hidden any other bug."""
    ran = sum(row["runs"] for run in night for row in run["engines"].values()
              if row["actions"])
    fell = sum(times for run in night for backend in run["clusters"].values()
               for times in backend["ended"].values())
    return max(ran - fell, 0)


def row_of_run(run, points):
    return {"campaign": run["campaign"], "began": day(run["began"]),
            "seconds": round(run["ended"] - run["began"]), "how": run["how"],
            "machine": run["machine"], "jobs": run["jobs"],
            "mode": run["mode"], "version": run["build"]["version"],
            "cores": run["cores"], "options": run["options"],
            "start": str(run["start"]), "shard": run["shard"],
            "runs": runs.total(run, "runs"),
            "actions": runs.total(run, "actions"),
            "new": runs.total(run, "new"), "curve": runs.thinned(run["curve"], points),
            "fell": run["fell"]}


def growth(history, all_runs):
    """Measurements of coverage, each with the actions of all campaigns that had
    ended by then."""
    return [[*row, sum(runs.total(run, "actions") for run in all_runs.values()
                       if run["ended"] <= row[0])] for row in history]


def overview(store, night=None):
    """`night` has the attempts to judge, if not those of the last CI run or campaign."""
    all_runs = store.runs()
    night = attempts.to_report(all_runs.values()) if night is None else night
    last = attempts.last_of_each_shard(night)
    engines, milestones = work.engines_of(night), reached(last)
    left_out = goals.LeftOut(last)
    never = sorted({gap.goal for run in last for gap in goals.LeftOut([run]).required()})
    seen, coverage = store.seen(), store.coverage()
    measured = store.measured()
    store.read_all(guides.FOLDER)  # Only to notice a damaged one.
    judged = verdict.of_report(store, night, all_runs.values())
    rows = [row_of_fall(store, failure.shown_in(store, name, night), night, all_runs.values(), name in judged.failing)
            for name in {*trace_set.violations(store), *judged.failing}]
    rows.sort(key=lambda row: (
        row["state"] == falls.FIXED, not row["black_box"],
        ORDER.index(row["state"]), row["name"]))
    points = max(CURVE_POINTS // max(len(all_runs), 1), 1)
    looked = sum(run["looked"] for run in all_runs.values())
    is_counted = estimate.among(all_runs.values())
    silent = silent_runs(night)
    total = work.counts(night)
    return {
        "verdict": judged.word, "sentence": judged.sentence, "doubts": judged.doubts,
        "exit_code": judged.exit_code, "falls": rows, "violations_left_out": judged.left_out,
        "checked": work.checks(total), "own_counts": work.own_counts(total),
        "subject": store.subject(),
        "user_code": any({"subject", "state_machine", "server"} & run["build"].keys() for run in night),
        "server": any("server" in run["build"] for run in night),
        "invariants": sorted({name for run in last for name in run.get("invariants", "").split()}),
        "engines": engines, "milestones": milestones, "never": never,
        **left_out.facts(),
        "discovery": {"shapes": estimate.discovery(seen, looked, is_counted)},
        "inputs": [[target, len(rows), *map(sum, list(zip(*rows.values()))[:2]),
                    max(row[2] for row in rows.values())]
                   for target, rows in sorted(measured.items())],
        "unseen": unseen(coverage),
        "coverage": coverage and {
            "tree": tree_of(coverage["files"]), "commit": coverage["commit"],
            "history": growth(coverage["history"], all_runs)},
        "residual": {"runs": silent, "chance": estimate.residual(silent),
                     "missed": estimate.missed(silent)},
        "night": [row_of_run(run, points) for run in night],
        "campaigns": [row_of_run(run, points) for run in sorted(
            all_runs.values(), key=lambda run: run["began"])],
        "same_seeds": list(doubled(store, all_runs))}

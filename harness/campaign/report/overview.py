"""All that a report says, in whatever form, as one table."""

import datetime
import pathlib

from harness.campaign import attempts, failure, falls, goals, guides, runs, wording, work
from harness.campaign.merge import doubled
from harness.campaign.report import estimate
from harness.campaign.report.tree import tree_of
from harness.campaign.report.unseen import unseen
from harness.campaign.store import story_of
from harness.campaign.verdict import judge

ORDER = (falls.NEW, falls.RETURNED, falls.FLAKY, falls.KNOWN, falls.FIXED)
EVIDENCE = 2000  # Letters of it.
CURVE_POINTS = 6000  # Of all campaigns together, but at least 1 each.


def day(time):
    """A moment, as text."""
    return datetime.datetime.fromtimestamp(time, datetime.timezone.utc
                                           ).strftime("%Y-%m-%d %H:%M")


def row_of_fall(store, name, record, night, red=False):
    campaigns = [run["campaign"] for run in night]
    sample = falls.sample(record)
    shown = store.exhibits(name)
    stories = [story_of(path) for path in shown if story_of(path).exists()]
    state = falls.state(record, campaigns)
    return {
        "name": name, "state": state, "red": red,
        "heading": failure.heading(name, record, state),
        "account": failure.account(store, name, record),
        "signature": record["signature"], "kind": record["kind"],
        "former_signatures": sorted(record.get("former", ())),
        "title": wording.title(record), "headline": wording.headline(record),
        "inside_atlas": record["inside_atlas"], "times": falls.times(record),
        "first": day(falls.first(record)), "last": day(falls.last(record)),
        "since": falls.since(record), "engine": sample["engine"],
        "seed": sample["seed"], "commit": sample["commit"],
        "version": sample["version"],
        "black_box": falls.is_black_box(record),
        "command": failure.first_run(store, record),
        "see": failure.command(store, name, record),
        "evidence": sample["evidence"][:EVIDENCE],
        "exhibit": str(shown[0].relative_to(store.path)) if shown else None,
        "file": None, "page": None,  # Beside the report: see pages.py.
        "replay": None,  # The command for that file.
        "story": stories[0].read_text(errors="replace") if stories else None}


def history_of(row):
    """When and how a violation was seen, in sentences."""
    when = (f"at {row['first']}" if row["first"] == row["last"]
            else f"between {row['first']} and {row['last']}")
    commit = f" at commit {row['commit']}" if row["commit"] else ""
    since = (f" It does not reproduce since commit {row['since']}."
             if row["since"] else "")
    return (f"Seen {wording.count(row['times'], 'time')} {when} UTC, first by "
            f"{row['engine']}{commit}.{since}")


def reached(night):
    """Milestones by how often they were reached, with the actions that could
    have."""
    counts, could = {}, {}
    for run in night:
        goals.add_counts(counts, run["milestones"])
        goals.add_could(could, run["could"])
    return {name: {"times": counts.get(name, 0), "actions": could[name][0],
                   "enough": could[name][1]} for name in sorted(could)}


def silent_runs(night, fallen):
    """Runs of clusters: an input of a fuzz target is none, and has no actions.
    One that fell ended there, and may have hidden any other bug."""
    ran = sum(row["runs"] for run in night for row in run["engines"].values()
              if row["actions"])
    fell = sum(falls.times_in(record, run["campaign"])
               for record in fallen.values() if record["kind"] == "schedule"
               for run in night)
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


def overview(store):
    all_runs, fallen = store.runs(), store.falls()
    night = attempts.to_report(all_runs.values())
    last = attempts.last_of_each_shard(night)
    engines, milestones = work.engines_of(night), reached(last)
    left_out = goals.LeftOut(last)
    never = sorted({gap.goal for gap in left_out.required()})
    seen, coverage = store.seen(), store.coverage()
    measured = store.measured()
    store.read_all(guides.FOLDER)  # Only to notice a damaged one.
    verdict = judge(store, night, all_runs.values())
    rows = [row_of_fall(store, name, record, night, name in verdict.failing)
            for name, record in fallen.items()]
    rows.sort(key=lambda row: (
        row["state"] == falls.FIXED, not row["black_box"],
        ORDER.index(row["state"]), row["name"]))
    points = max(CURVE_POINTS // max(len(all_runs), 1), 1)
    looked = sum(run["looked"] for run in all_runs.values())
    is_counted = estimate.among(all_runs.values())
    silent = silent_runs(night, fallen)
    total = work.counts(night)
    return {
        "verdict": verdict.word, "sentence": verdict.sentence, "doubts": verdict.doubts,
        "falls": rows, "folder": str(pathlib.Path.cwd()),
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

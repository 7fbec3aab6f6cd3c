"""A fall: all that is known of one way in which something fell.

    signature    what makes two falls the same: for schedules the invariant and
                 the key of its evidence, for other targets their name, how
                 they died, and where
    sightings    by campaign: how often, when first and last, by which engine
                 and seed, and with which build; `took` has the actions until
                 the first find
    replays      by build: when its traces last fell, and were last silent.
                 A pass after a failure is stored as SUM@TIME (see `passed`)
    told         by campaign: when its report named the fall
    black_box    only if the violation of a subject is visible to its users
    former       only after a migration (migration.py): the signatures under
                 which an earlier release stored it, each with its passing
                 replays by build
"""

import math

from harness.campaign import records

NEW, KNOWN, FIXED = "new", "known", "fixed"
RETURNED, FLAKY = "returned", "flaky"


def name_of(signature):
    """A file's name: what fell, and digits that tell it from its like."""
    head = signature.split(":")[0]
    safe = "".join(c if c.isalnum() or c in "_-" else "_" for c in head)
    return f"{safe[:60]}-{records.digest(signature)[:8]}"


def fall(signature, black_box=False, **facts):
    """One that nobody has seen yet. `facts` depend on the signature alone."""
    facts |= {"black_box": True} if black_box else {}
    return {"signature": signature, **facts, "sightings": {}, "replays": {},
            "told": {}}


def sighting(time, engine, seed, build, command, evidence, times=1):
    return {"first": time, "last": time, "times": times,
            "sample": [time, engine, str(seed), build["sum"], build["commit"],
                       command, evidence, build.get("version", "")]}


def join_sightings(a, b):
    took = [row["took"] for row in (a, b) if "took" in row]
    return {**({"took": min(took)} if took else {}),
            "first": min(a["first"], b["first"]),
            "last": max(a["last"], b["last"]),
            "times": max(a["times"], b["times"]),
            "sample": min(a["sample"], b["sample"])}


def join_replays(a, b):
    return {"commit": min(a["commit"], b["commit"]),
            "fell": max(a["fell"], b["fell"]),
            "silent": max(a["silent"], b["silent"])}


def join_each(join, a, b):
    """Of two tables: rows of both are joined, the others stay."""
    return {key: join(a[key], b[key]) if key in a and key in b
            else a.get(key, b.get(key)) for key in {**a, **b}}


def with_former(joined, a, b):
    """Several signatures of 0.3.0 may share a key. The violation passed with a
    build only if all of them did. Otherwise one that was fixed and one that was
    not would together look like a regression."""
    former = join_each(lambda x, y: join_each(max, x, y), a.get("former", {}),
                       b.get("former", {}))
    if not former:
        return joined
    replays = dict(joined["replays"])
    for build in {build for passed in former.values() for build in passed}:
        when = [passed.get(build, 0) for passed in former.values()]
        silent = max(replays[build]["silent"], *when) if all(when) else 0
        replays[build] = dict(replays[build], silent=silent)
    return dict(joined, former=former, replays=replays)


def former_names(record):
    return sorted(map(name_of, record.get("former", ())))


def join(a, b):
    return with_former(join_fields(a, b), a, b)


def is_black_box(record):
    return record.get("black_box", False)


def join_fields(a, b):
    level = {"black_box": True} if is_black_box(a) or is_black_box(b) else {}
    return {"signature": a["signature"], **level,
            "kind": min(a["kind"], b["kind"]),
            # One inside the atlas is enough.
            "inside_atlas": a["inside_atlas"] or b["inside_atlas"],
            "sightings": join_each(join_sightings, a["sightings"],
                                   b["sightings"]),
            "replays": join_each(join_replays, a["replays"], b["replays"]),
            "told": join_each(min, a["told"], b["told"])}


def replayed(record, build, time, fell):
    """The record, and that its traces fell, or did not, with this build."""
    row = {"commit": build["commit"], "fell": time if fell else 0,
           "silent": 0 if fell else time}
    return join(record, dict(record, replays={build["sum"]: row}))


def passed(record, build, time):
    """The record, and that its stored traces have passed with this build.

    The program's sum does not cover shared libraries or other files, so code
    that passes counts as another build than any that failed before. Only a find
    that never replayed stays flaky.
    """
    failures, _ = moments(record)
    latest = failures[-1][0] if failures else 0
    is_flaky = (build["sum"] in {one for _, one in failures} and
                record["replays"].get(build["sum"], {}).get("silent", -1) >= latest)
    return replayed(record, build if is_flaky else dict(build, sum=f"{build['sum']}@{latest}"),
                    time, False)


def time_of_pass(record, key):
    """A shard that starts late replays the old traces, and does not know what an
    earlier one has found in the same code. Its pass counts as before that find."""
    row, (program, _, known) = record["replays"][key], key.partition("@")
    unknown = [one["first"] for one in record["sightings"].values()
               if known and one["first"] > float(known) and (
                   one["sample"][3] == program or row["commit"] and one["sample"][4] == row["commit"])]
    return min([row["silent"], *(math.nextafter(time, 0) for time in unknown)])


def moments(record):
    """All that is known of when it fell and when not, in order of time: pairs
    of a time and a build's sum."""
    fell = [(row["last"], row["sample"][3])
            for row in record["sightings"].values()]
    fell += [(row["first"], row["sample"][3])
             for row in record["sightings"].values()]
    fell += [(row["fell"], build)
             for build, row in record["replays"].items() if row["fell"]]
    silent = [(time_of_pass(record, build), build)
              for build, row in record["replays"].items() if row["silent"]]
    return sorted(fell), sorted(silent)


def occurred_since(record, time):
    """Whether a search or a replay has shown it since then."""
    return any(when >= time for when, _ in moments(record)[0])


def state(record, campaigns=()):
    """As these campaigns must see it: what they told themselves is still new to
    them."""
    fell, silent = moments(record)
    if not fell:
        return KNOWN
    if silent:
        builds = {build for _, build in fell}
        last_time, last_build = max(silent)
        if last_build not in builds and last_time > fell[-1][0]:
            return FIXED
        # Its old traces may be silent with the build that has it again.
        if any(time > fell[0][0] for time, build in silent
               if build not in builds):
            return RETURNED
        if last_build in builds:
            return FLAKY  # One build, and both.
    return KNOWN if set(record["told"]) - set(campaigns) else NEW


def is_news(record, campaigns=()):
    """Whether no other campaign has reported it, or it is a regression."""
    unheard = not set(record["told"]) - set(campaigns)
    now = state(record, campaigns)
    return now in (NEW, RETURNED) or (now == FLAKY and unheard)


def era(record):
    """With how many builds its traces were silent. What is found after that
    shows it better than they do, however short they are."""
    return sum(bool(row["silent"]) for row in record["replays"].values())


def since(record):
    """The commit of the first build after its last fall, or None."""
    fell, silent = moments(record)
    later = [build for time, build in silent if not fell or time > fell[-1][0]]
    return record["replays"][later[0]]["commit"] if later else None


def first(record):
    return min((row["first"] for row in record["sightings"].values()),
               default=0)


def last(record):
    return max((row["last"] for row in record["sightings"].values()),
               default=0)


def last_replay(record):
    """When it was replayed last, with whatever build; 0: never."""
    return max((max(row["fell"], row["silent"])
                for row in record["replays"].values()), default=0)


def times(record):
    return sum(row["times"] for row in record["sightings"].values())


def times_in(record, campaign):
    """A migrated sighting is stored as CAMPAIGN/FORMER_NAME."""
    return sum(row["times"] for name, row in record["sightings"].items()
               if name.partition("/")[0] == campaign)


def who_asks(record, engines):
    """Of the engines by these names one that has seen it fall, or None: others
    that run the same target may not see it."""
    for row in record["sightings"].values():
        if row["sample"][1] in engines:
            return engines[row["sample"][1]]
    return None


def sample(record):
    """How it was first seen, by names."""
    names = ("time", "engine", "seed", "build", "commit", "command",
             "evidence", "version")
    rows = [row["sample"] for row in record["sightings"].values()]
    return dict.fromkeys(names, "") | dict(zip(names, min(rows, default=())))

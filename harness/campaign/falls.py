"""The record of a violation: its signature, and where its traces came from.

    signature     what makes two violations the same: for schedules the invariant
                  and the key of its evidence, for other targets their name, how
                  they died, and where
    kind          as in engine.Fell
    first, last   its first occurrence (see `occurrence`), and the time of its last
    traces        the `origin` of each trace, by the name of its file
    former        the signatures under which an earlier release stored it, each
                  with its count
    programs      those that found it in a store that several shared (mixed_store.py)
"""

from harness.campaign import records

# Labels for people. They never enter a verdict.
NEW, KNOWN, FIXED = "new", "known", "fixed"
RETURNED, FLAKY = "returned", "flaky"
UNIDENTIFIED = "unidentified: "  # Begins the signature of traces that no replay has identified.
SEED_SUFFIX = ".seed"  # Of the trace of a property.


def name_of(signature):
    """A file's name: what fell, and digits that tell it from its like."""
    head = signature.split(":")[0]
    safe = "".join(c if c.isalnum() or c in "_-" else "_" for c in head)
    return f"{safe[:60]}-{records.digest(signature)[:8]}"


def occurrence(time=0, engine="", seed=0, command="", evidence="", commit="", version=""):
    return {"time": time, "engine": engine, "seed": str(seed), "command": command,
            "evidence": evidence, "commit": commit, "version": version}


def origin(engine="", settings=(), took=0, runs=0, inside=True, flaky=False, signed=True, time=0):
    """How a trace was found. The engine `took` so many actions, and `runs`; 0: unknown.
    It is `inside` the fault model, and `flaky` if it did not replay at once. Until
    it is `signed`, its first failing replay decides its signature."""
    return {"engine": engine, "settings": list(settings), "took": took, "runs": runs,
            "inside": inside, "flaky": flaky, "signed": signed, "time": time}


def fall(signature, kind, first, inside_atlas=True, black_box=False):
    """One without a trace."""
    return {"signature": signature, "kind": kind, "first": first, "last": first["time"],
            "inside_atlas": inside_atlas, "black_box": black_box, "traces": {},
            "former": {}, "programs": []}


def unidentified(what):
    """For the traces of a fuzz target, or of a violation that has lost its record."""
    target = what.partition("-")[0] if "_fuzz" in what else ""
    return fall(UNIDENTIFIED + what, "input" if target else "schedule", occurrence(
        engine=target, evidence="its record is lost, or a killed search has left it"))


def join_each(join, a, b):
    """Of two tables: rows of both are joined, the others stay."""
    return {key: join(a[key], b[key]) if key in a and key in b
            else a.get(key, b.get(key)) for key in {**a, **b}}


def join_origins(a, b):
    return max(a, b, key=lambda one: (one["signed"], one["took"], records.text_of(one)))


def join(a, b):
    return {"signature": a["signature"], "kind": min(a["kind"], b["kind"]),
            "first": min(a["first"], b["first"], key=lambda one: (one["time"], records.text_of(one))),
            **{key: max(a[key], b[key]) for key in ("last", "inside_atlas", "black_box")},
            "traces": join_each(join_origins, a["traces"], b["traces"]),
            "former": join_each(max, a["former"], b["former"]),
            "programs": sorted({*a["programs"], *b["programs"]})}


def former_names(record):
    return sorted(map(name_of, record["former"]))

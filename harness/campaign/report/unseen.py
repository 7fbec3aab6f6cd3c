"""The code that no engine reaches, with the engine that comes nearest."""

import collections


def unseen(coverage):
    """Functions that were never called and branches that always went one way,
    first in the files of which most was reached. The nearest engine is the one
    that reaches most of that file."""
    if coverage is None:
        return {"functions": [], "branches": []}
    reach = collections.defaultdict(collections.Counter)
    for place, row in coverage["functions"].items():
        reach[place.split(":")[0]].update(row["by"])

    def nearest(place):
        by = reach[place.split(":")[0]]
        return max(sorted(by), key=by.get, default="")

    def covered(row):
        lines, total = coverage["files"][row["place"].split(":")[0]]
        return -lines / max(total, 1), row["place"]

    functions = [{"place": place, "name": row["name"],
                  "lines": row["end"] - int(place.rsplit(":", 1)[1]) + 1,
                  "nearest": nearest(place)}
                 for place, row in coverage["functions"].items()
                 if not row["by"]]
    branches = [{"place": place, "what": what, "nearest": nearest(place)}
                for place, what in coverage["branches"].items()]
    return {"functions": sorted(functions, key=covered),
            "branches": sorted(branches, key=covered)}

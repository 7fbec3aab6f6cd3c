"""What came of all trials, for machines: JSON and JUnit."""

import collections
import json
import xml.etree.ElementTree as xml


def total(results, field):
    return dict(sum((getattr(result, field) for result in results),
                    collections.Counter()))


LEFTOVERS = ("holes", "torn records", "missing names")
# So many power losses leave each of them, or the disk forgets too little.
POWER_LOSSES_ENOUGH = 500
UNTESTED = ("no power loss produced {}, so the simulated disk is not losing "
            "unsynced data as it should")


def untested(results):
    """The kinds of leftovers that should have been there, and were not."""
    if total(results, "kills").get("power losses", 0) < POWER_LOSSES_ENOUGH:
        return []
    found = total(results, "leftovers")
    return [kind for kind in LEFTOVERS if not found.get(kind)]


def state(result):
    return ("fell" if result.fell else
            "undecided" if result.undecided or result.no_verdict else "passed")


def summary(results):
    """All numbers of a run, for json.dump."""
    calls = collections.Counter()
    for result in results:
        for (does, how), count in result.calls.items():
            calls[f"{does} {how}"] += count
    return {
        "seconds": round(sum(result.seconds for result in results), 1),
        "trials": len(results),
        "fell": [{"seed": result.seed, "what": result.fell}
                 for result in results if result.fell],
        "undecided": [result.seed for result in results if result.undecided],
        "no_verdict": [{"seed": result.seed, "why": result.no_verdict}
                       for result in results if result.no_verdict],
        "kills": total(results, "kills"),
        "leftovers": total(results, "leftovers"),
        "faults": total(results, "faults"),
        "calls": dict(sorted(calls.items())),
        "seeds": [result.seed for result in results],
    }


def headline(results):
    numbers = summary(results)
    fell, undecided = len(numbers["fell"]), len(numbers["undecided"])
    trials = f"{len(results)} trial{'s' * (len(results) != 1)}"
    return (f"Violations in {fell} of {trials}" if fell else
            f"No verdict: {numbers['no_verdict'][0]['why'].splitlines()[0]}"
            if numbers["no_verdict"] else
            f"Linearizability undecided in {undecided} of {trials}" if undecided
            else f"No violations in {trials}")


def verdict(results):
    numbers = summary(results)
    kills = "".join(f", {count} {name}"
                    for name, count in numbers["kills"].items())
    return f"{headline(results)} ({numbers['seconds']:.0f} s{kills})"


def write_json(results, path):
    path.write_text(json.dumps(summary(results), indent=1) + "\n")


def write_junit(results, path, again):
    """A test case for each trial; `again(seed)` is the command that repeats
    it."""
    suite = xml.Element(
        "testsuite", name="chaos", tests=str(len(results)),
        failures=str(sum(bool(result.fell) for result in results)),
        skipped=str(sum(state(result) == "undecided" for result in results)),
        time=f"{sum(result.seconds for result in results):.1f}")
    for result in results:
        case = xml.SubElement(suite, "testcase", classname="chaos",
                              name=f"seed {result.seed}",
                              time=f"{result.seconds:.1f}")
        if result.fell:
            xml.SubElement(case, "failure", message=result.fell).text = (
                f"rerun: {again(result.seed)}\n" + (
                    result.explanation or "\n".join(
                        f"{when:.1f} s {line}" for when, line in result.events)))
        elif result.no_verdict:
            xml.SubElement(case, "skipped", message=result.no_verdict)
        elif result.undecided:
            xml.SubElement(case, "skipped",
                           message="linearizability is undecided")
    xml.ElementTree(suite).write(path, encoding="unicode",
                                 xml_declaration=True)

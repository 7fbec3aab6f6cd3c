"""The report as JUnit's XML: a case per fall, which fails if the fall is red,
one per milestone that must be reached, and one for the verdict. A known
violation is skipped, and so is what the campaign left out. An
inconclusive campaign is an error."""

import re
from xml.etree import ElementTree

from harness.campaign import falls
from harness.campaign.report.scope import replay_of

FORBIDDEN = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")


def clean(text):
    """Without what XML cannot say."""
    return FORBIDDEN.sub("?", str(text))


def add_case(suite, name, kind, failure=None, text="", tag="failure",
             seconds=0):
    case = ElementTree.SubElement(suite, "testcase", name=clean(name),
                                  classname=f"campaign.{kind}",
                                  time=str(seconds))
    if failure:
        child = ElementTree.SubElement(case, tag, message=clean(failure))
        if tag != "skipped":
            child.set("type", kind)
        child.text = clean(text)


def junit(view):
    suite = ElementTree.Element("testsuite", name="campaign")
    for row in view["falls"]:
        add_case(suite, row["name"], "falls", row["state"] != falls.FIXED and row["heading"],
                 "\n".join((row["account"], *replay_of(row))),
                 "failure" if row["red"] else "skipped")
    for name in view["milestones"]:
        add_case(suite, name, "milestones", name in view["not_reached"] and
                 "coverage goal not reached", tag="failure" if name in view["never"] else "skipped")
    for name in view["ignored"]:
        add_case(suite, name, "ignored", "ignored or not checked",
                 tag="skipped")
    seconds = sum(run["seconds"] for run in view["night"])
    add_case(suite, "the campaign is conclusive", "verdict",
             "; ".join(view["doubts"]), tag="error",
             seconds=seconds)
    suite.set("tests", str(len(suite)))
    suite.set("failures", str(len(suite.findall("*/failure"))))
    suite.set("errors", str(len(suite.findall("*/error"))))
    suite.set("skipped", str(len(suite.findall("*/skipped"))))
    suite.set("time", str(seconds))
    ElementTree.indent(suite)
    return ElementTree.tostring(suite, encoding="unicode",
                                xml_declaration=True) + "\n"

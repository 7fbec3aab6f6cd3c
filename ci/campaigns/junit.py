"""The report as JUnit's XML: a case per fall, which fails if the fall is red,
one per milestone that must be reached, and one for the verdict."""

import re
from xml.etree import ElementTree

FORBIDDEN = re.compile(
    r"[^\t\n\r\x20-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")


def clean(text):
    """Without what XML cannot say."""
    return FORBIDDEN.sub("?", str(text))


def add_case(suite, name, kind, failure=None, text=""):
    case = ElementTree.SubElement(suite, "testcase", name=clean(name),
                                  classname=f"campaign.{kind}")
    if failure:
        child = ElementTree.SubElement(case, "failure", type=kind,
                                       message=clean(failure))
        child.text = clean(text)


def junit(view):
    suite = ElementTree.Element("testsuite", name="campaign")
    for row in view["falls"]:
        told = (f"{row['evidence']}\n{row['command']}\n"
                f"{row['see']}\n{row['story'] or ''}")
        add_case(suite, row["signature"], "falls",
                 f"{row['state']}: {row['title']}" if row["red"] else None,
                 told)
    for name, row in view["milestones"].items():
        add_case(suite, name, "milestones", name in view["never"] and
                 f"never reached in {row['actions']} actions that could have")
    add_case(suite, "the campaign is fit", "verdict",
             view["verdict"] == "unfit" and view["sentence"])
    suite.set("tests", str(len(suite)))
    suite.set("failures", str(len(suite.findall("*/failure"))))
    ElementTree.indent(suite)
    return ElementTree.tostring(suite, encoding="unicode",
                                xml_declaration=True) + "\n"

"""Converts the signatures of release 0.3.0 to stable keys.

That release identified a violation by its message, with each number replaced
by '#'.
"""

import functools
import re

from harness.campaign.keys import messages
from harness.campaign.keys.forms_030 import FORMS
from harness.campaign.keys.messages_030 import MESSAGES

# These invariants quote a message of the library, after "node #: ", before
# ", thrown to ...", or between both.
QUOTING = ("no_panic", "no_impossible")
QUOTED = re.compile(
    r"(?!unlisted )(?=node #: |.*, thrown to )"
    r"(?:node #: )?(.*?)(?:, thrown to [^,]*)?",
    re.DOTALL,
)
OVERLOOKED = re.compile(
    r"(\w+) falls on an occasion that its row does not name: (.*)", re.DOTALL
)
OPERATION = re.compile(
    r"process # (?:maybe )?(read|write|delete|compare-and-set)\b(.*), "
    r"after all that was answered before: (.*)"
)


def key_of_form(invariant: str, text: str) -> str | None:
    for form, key in FORMS.get(invariant, {}).items():
        pattern = re.escape(form).replace(r"\*", ".*").replace("@", r"(Msg\w+)")
        if found := re.fullmatch(pattern, text):
            return key.replace("@", "".join(found.groups()))
    return None


def key_of_conflict(text: str) -> str | None:
    """KeyOfConflict of harness/trace/end_of_run.cc."""
    if not (found := OPERATION.fullmatch(text)):
        return None
    verb, details, reason = found.groups()
    if verb == "compare-and-set":
        verb = "failed_cas" if ", which failed" in details else "cas"
    nil = details == " nil" if verb == "read" else details.endswith("found nil")
    alone = reason == "at no time can it have been so"
    return ".".join(
        (verb, "nil" if nil else "value", "impossible" if alone else "conflict")
    )


def key_of_crash(text: str) -> str | None:
    """A crash of a fuzz target without a stack trace ends with its check."""
    kind, _, check = text.partition(" < ")
    key = messages.key_of_check(check, MESSAGES) if " " in check else None
    return key and f"{kind} < {key}"


def key_of(subject: str, text: str) -> str | None:
    """`subject` is an invariant or a fuzz target."""
    if subject in QUOTING and (found := QUOTED.fullmatch(text)):
        return messages.key_of_message(found[1], MESSAGES)
    if subject == "overlooked" and (found := OVERLOOKED.fullmatch(text)):
        invariant, evidence = found.groups()
        key = key_of(invariant, evidence)
        return (
            f"{invariant}.{key or messages.key_of_message(evidence, MESSAGES)}"
        )
    if subject == "linearizability":
        return key_of_conflict(text)
    if subject.endswith("_fuzz"):
        return key_of_crash(text)
    return key_of_form(subject, text)


@functools.cache
def upgraded(signature: str) -> str:
    """Also merges the keys that 0.5.0 had for one stall of a subject. Returns a
    current signature unchanged."""
    signature = re.sub(r"^progress: no_catch_up\.", "progress: member_behind.", signature)
    signature = re.sub(r"(?<=^progress: no_leader)\.\w+(?=\.voters_differ)", "", signature)
    subject, _, text = signature.partition(": ")
    key = key_of(subject, text)
    return f"{subject}: {key}" if key else signature

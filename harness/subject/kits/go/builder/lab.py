"""Connects a package with the interface of the MIT 6.5840 Raft lab to the kit.

The lab's own labrpc and Persister stay in use, because the package may need
any part of them. Copies of their sources get one hook each, which the package
threads/lab sets.
"""

import json
import pathlib
import re
from collections.abc import Iterable

from .overlay import BuildError

CLIENT_END = re.compile(r"^type ClientEnd struct \{", re.MULTILINE)
CALL = re.compile(r"^(func \(\w+ \*ClientEnd\) )Call\(", re.MULTILINE)
PERSISTER = re.compile(r"^type Persister struct \{", re.MULTILINE)
SAVE = re.compile(r"^func \((\w+) \*Persister\) Save\w*\([^)]*\) \{", re.MULTILINE)
MAKE = re.compile(r"^func Make\(", re.MULTILINE)
CALL_HOOK = """
func (e *ClientEnd) Call(method string, args, reply interface{}) bool {
	return e.RaftproofCall(method, args, reply)
}
"""


def main_source(import_path: str, name: str, own: Iterable[pathlib.Path]) -> str:
    """Make may return an interface, so only the sources show the optional RaftproofLog."""
    text = "".join(path.read_text(encoding="utf-8") for path in own)
    has_log = re.search(r"^func \(.*\) RaftproofLog\(", text, re.MULTILINE) is not None
    return (f'package main\n\nimport (\n\t"raftproof/subject/threads/lab"\n'
            f"\traft {json.dumps(import_path)}\n)\n\n"
            f"func main() {{ lab.Main({json.dumps(name)}, raft.Make, {json.dumps(has_log)}) }}\n")


def edited_sources(own: Iterable[pathlib.Path],
                   imported: Iterable[pathlib.Path]) -> dict[pathlib.Path, str]:
    """`own` are the package's files, and `imported` those of its dependencies."""
    def read(paths: Iterable[pathlib.Path]) -> dict[pathlib.Path, str]:
        return {path: path.read_text(encoding="utf-8") for path in paths}

    texts = read(own)
    if not any(map(MAKE.search, texts.values())):
        raise BuildError("the package is no adapter (package main), and has no function Make "
                         "as in the 6.5840 lab")
    texts |= read(imported)
    edited = dict(texts)
    # The edits keep all line numbers.
    for pattern, replacement, what in (
            (CLIENT_END, r"\g<0> RaftproofCall func(string, interface{}, interface{}) bool;",
             "type ClientEnd"),
            (CALL, r"\1callOfTheLab(", "method ClientEnd.Call"),
            (PERSISTER, r"\g<0> RaftproofSaved func();", "type Persister"),
            (SAVE, r"\g<0> if \1.RaftproofSaved != nil { defer \1.RaftproofSaved() };",
             "method Persister.Save")):
        paths = [path for path, text in texts.items() if pattern.search(text)]
        if not paths:
            raise BuildError(f"neither the package nor its imports have the lab's {what}")
        for path in paths:
            edited[path] = pattern.sub(replacement, edited[path])
            edited[path] += CALL_HOOK if pattern is CALL else ""
    return {path: text for path, text in edited.items() if text != texts[path]}

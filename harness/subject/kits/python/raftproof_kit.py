"""The adapter's side of Raftproof's subject protocol, version 1.

Copy this file next to your adapter, subclass Node and call serve(). See
adapters.md and subject-protocol.md in the manual.

Import this module first. The import reserves standard input and output for the
protocol: anything else that the process prints goes to standard error.
"""

import json
import os
import re
import sys
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, TextIO

PROTOCOL = 1
NO_COMMAND = 0  # The command of a log entry such as a leader's no-op.
MEMBERSHIP = -1  # The command of a log entry that changes the membership.

Json = dict[str, Any]

# The fields of each request, in the order of its handler's parameters.
_FIELDS = {
    "start": ("seed", "disk"),
    "tick": (),
    "deliver": ("from", "data"),
    "call": ("call", "command"),
    "flushed": (),
    "link": ("peer", "up"),
    "read": ("call",),
    "compact": ("keep",),
    "change": ("peer", "how"),
    "transfer": ("peer",),
    "fail": ("skip", "count"),
    "lost": ("peer", "from", "data"),
}
# The fields that are not numbers. A missing field has its type's empty value.
_TYPES: dict[str, type] = {"disk": list, "data": str, "how": str, "up": bool}


def _reserve_streams() -> tuple[TextIO, TextIO]:
    """Moves the descriptors, so that C code and child processes follow too."""
    requests = open(os.dup(0), encoding="utf-8")
    replies = open(os.dup(1), "w", encoding="utf-8")
    with open(os.devnull, "rb") as nothing:
        os.dup2(nothing.fileno(), 0)
    os.dup2(2, 1)
    sys.stdout.flush()
    sys.stdout = sys.stderr
    return requests, replies


_requests, _replies = _reserve_streams()
_current: Any = None


class _UsageError(BaseException):
    """The adapter misuses the kit. A library's `except Exception` must not hide
    this, and it is not a panic of the node."""


def _require_text(name: str, value: object) -> None:
    if not isinstance(value, str):
        advice = ("encode bytes with base64"
                  if isinstance(value, (bytes, bytearray, memoryview))
                  else "serialize it, for example with json.dumps")
        raise _UsageError(
            f"{name} must be a str, not {type(value).__name__}; {advice}")


def _bad_entry(entry: object) -> _UsageError:
    return _UsageError("the entries of `log` must be (term, command) pairs of "
                       f"integers, not {entry!r:.100}")


def current() -> Any:
    """Returns the node that is handling a request, for a replacement of a
    global clock or random generator."""
    return _current


class Node:
    """One node, from a start to the next crash. A restart makes a new object.

    Define on_start, on_tick, on_deliver, on_call and status. These handlers are
    needed too, depending on the arguments of serve():

        on_read(call)           can "read"
        on_compact(keep)        can "compact"
        on_change(peer, how)    can "change"
        on_transfer(peer)       can "transfer"
        on_lost(peer, sender, data)     can "lost_calls"
        on_link(peer, up)       network "connections"
        on_flushed()            if the node calls flush()

    An exception in a handler is reported as a panic of the node.
    """

    def __init__(self, node: int, begin: Json) -> None:
        self.id = node
        self.voters: list[int] = list(begin.get("voters") or ())  # Initial.
        self.options: dict[str, int] = dict(begin.get("options") or {})
        self.election_tick: int = begin.get("election_tick") or 0
        self.heartbeat_tick: int = begin.get("heartbeat_tick") or 0
        self.folder: str = begin.get("folder") or ""  # Shared by all nodes.
        # If true, status() may have a `state_hash` for the model checker.
        self.wants_state_hash = bool(begin.get("state_hash"))
        self.__events: list[Json] = []
        self.__skip = self.__failures = 0  # Storage calls.
        self.__aborted = False
        self.__first = 0
        self.__log: list[Any] = []  # As last reported.

    def on_start(self, seed: int, disk: list[str]) -> None:
        """`disk` has the records that survived, oldest first."""
        raise NotImplementedError

    def on_tick(self) -> None:
        raise NotImplementedError

    def on_deliver(self, sender: int, data: str) -> None:
        raise NotImplementedError

    def on_call(self, call: int, command: int) -> None:
        raise NotImplementedError

    def on_stop(self) -> None:
        """May release resources after a crash. It must not write anything."""

    def after_request(self) -> None:
        """Runs after every handler but on_stop, to finish pending work."""

    def status(self) -> Json:
        """Returns at least `role` and `term`. With the capability "log", `log`
        is the whole log as (term, command) pairs, and `first` is the index of
        its first entry (default 1). The kit sends only the changed entries."""
        raise NotImplementedError

    def send(self, to: int, data: str, **labels: str | int) -> None:
        """The labels are `kind`, `term`, `index`, `last` and `reject`."""
        _require_text("the data of send()", data)
        self.__events.append({"is": "send", "to": to, "data": data, **labels})

    def apply(self, command: int) -> None:
        """Reports that the state machine appended a command to its list."""
        self.__events.append({"is": "apply", "command": command})

    def restore(self, commands: Iterable[int]) -> None:
        """Reports that a snapshot replaced the list."""
        self.__events.append({"is": "restore", "commands": list(commands)})

    def answer(self, call: int, position: int) -> None:
        """`position` is the length of the list that the caller was given."""
        self.__events.append(
            {"is": "answer", "call": call, "position": position})

    def refuse(self, call: int) -> None:
        """Reports that the call will certainly never be applied."""
        self.__events.append({"is": "refuse", "call": call})

    def write(self, record: str) -> None:
        """Writes a record, which a crash may lose until it is synced."""
        _require_text("the record of write()", record)
        self.__events.append({"is": "write", "data": record})

    def sync(self) -> None:
        """Later events happen only once all records are durable."""
        self.__events.append({"is": "sync"})

    def flush(self) -> None:
        """Starts a sync in the background; on_flushed() reports its end."""
        self.__events.append({"is": "flush"})

    def on_fail(self, skip: int, count: int) -> None:
        """Plans the results of storage_fails()."""
        self.__skip, self.__failures = skip, count

    def storage_fails(self) -> bool:
        """With "storage_errors", call this before each storage call. If it
        returns True, give the library an error instead of making the call."""
        if self.__skip or not self.__failures:
            self.__skip = max(self.__skip - 1, 0)
            return False
        self.__failures -= 1
        self.__events.append({"is": "storage_error"})
        return True

    def report_abort(self) -> None:
        """Reports that the node stops because of a storage error."""
        self.__aborted = True
        self.__events.append({"is": "abort"})

    def report_shutdown(self) -> None:
        """Reports that the node stops for good because it was removed."""
        self.__events.append({"is": "shutdown"})

    def _kit_reply(self, request: Json) -> Json:
        fields = [request.get(name) or _TYPES.get(name, int)()
                  for name in _FIELDS[request["do"]]]
        reply: Json = {}
        try:
            getattr(self, "on_" + request["do"])(*fields)
            if not self.__aborted:
                self.after_request()
            if not self.__aborted:
                reply["status"] = self.__with_log_difference(self.status())
        except (Exception, SystemExit) as error:
            self.__events.append({"is": "panic",
                                  "text": _report(error, self.folder)})
        if self.__events:
            reply["events"], self.__events = self.__events, []
        return reply

    def __with_log_difference(self, status: Json) -> Json:
        for name in ("role", "term"):
            if name not in status:
                raise _UsageError(f"the result of status() has no `{name}`")
        if "log" not in status:
            return status
        first, entries = status.get("first", 1), list(status["log"])
        try:
            log = list(map(tuple, entries))
        except TypeError:
            raise _bad_entry(next(entry for entry in entries
                                  if not isinstance(entry, Iterable))) from None
        if log == self.__log and first == self.__first:
            return {**status, "first": first, "from": first + len(log), "log": ()}
        same = 0
        if first >= self.__first:
            same = _common_prefix(self.__log[first - self.__first:], log)
        for entry, pair in zip(entries[same:], log[same:], strict=True):
            if len(pair) != 2 or not all(
                    isinstance(part, int | None) for part in pair):
                raise _bad_entry(entry)
        self.__first, self.__log = first, log
        return {**status, "first": first, "from": first + same,
                "log": log[same:]}


def _common_prefix(old: Sequence[object], new: Sequence[object]) -> int:
    length = min(len(old), len(new))
    if old[:length] == new[:length]:
        return length
    return next(i for i in range(length) if old[i] != new[i])


def _report(error: BaseException, folder: str) -> str:
    """Prints the traceback, and returns a line without addresses and paths,
    which differ when a run is replayed."""
    import traceback  # It takes a tenth of the start.
    traceback.print_exception(error)
    frame = traceback.extract_tb(error.__traceback__)[-1]
    text = str(error).replace(folder, "FOLDER") if folder else str(error)
    text = re.sub(r" at 0x[0-9a-fA-F]+", "", text)
    place = f"{frame.name} ({os.path.basename(frame.filename)}:{frame.lineno})"
    return f"{type(error).__name__} in {place}" + (f": {text}" if text else "")


def _check_handlers(node_class: type[Node], can: Sequence[str],
                    network: str) -> None:
    needed = ["on_start", "on_tick", "on_deliver", "on_call", "status"]
    needed += ["on_" + name for name in can if name in _FIELDS]
    if "lost_calls" in can:
        needed.append("on_lost")
    if network == "connections":
        needed.append("on_link")
    missing = [name for name in needed if
               getattr(node_class, name, None) is getattr(Node, name, None)]
    if missing:
        sys.exit(f"raftproof_kit: {node_class.__name__} must define "
                 f"{', '.join(missing)}")


def _create(node_class: type[Node], node: int, begin: Json) -> Node:
    if node_class.__init__ is Node.__init__:
        return node_class(node, begin)
    import inspect  # It takes a third of the start.
    error = _UsageError(f"{node_class.__name__} must not replace __init__; "
                        "initialize the node in on_start")
    try:
        inspect.signature(node_class).bind(node, begin)
    except TypeError:
        raise error from None
    created = node_class(node, begin)
    if not hasattr(created, "_Node__events"):
        raise error
    return created


def _stop(node: Node) -> None:
    global _current
    _current = node
    node.on_stop()


def serve(node_class: type[Node], name: str, can: Sequence[str] = (),
          network: str = "datagrams",
          options: Mapping[str, Sequence[int]] | None = None,
          version: str = "", applies: str = "") -> None:
    """Replies to requests until the input ends.

    `name` is the implementation; without `version`, it ends with the version.
    `can` lists its capabilities. `network` is "datagrams", "calls" or
    "connections". `options` has the values that the harness may choose for
    Node.options, the plainest first. `applies` is "at_most_once", the default, or
    "at_least_once" if one call may cause its command to be applied repeatedly.
    """
    _check_handlers(node_class, can, network)
    hello = {"name": name, "can": list(can), "network": network,
             "options": dict(options or {})}
    if version:
        hello["version"] = str(version)
    if applies:
        hello["applies"] = applies
    try:
        _reply_to_requests(node_class, hello)
    except _UsageError as error:
        sys.exit(f"raftproof_kit: {error}")


def _reply_to_requests(node_class: type[Node], hello: Json) -> None:
    global _current
    encode = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode
    decode = json.JSONDecoder().raw_decode
    begin: Json = {}
    nodes: dict[int, Node] = {}
    for line in _requests:
        request = decode(line.lstrip())[0]
        verb = request["do"]
        reply: Json = {}
        if verb in _FIELDS:
            if verb == "start":
                nodes[request["node"]] = _create(node_class, request["node"],
                                                 begin)
            _current = nodes[request["node"]]
            reply = _current._kit_reply(request)
        elif verb == "stop":
            _stop(nodes.pop(request["node"]))
        elif verb == "begin":
            while nodes:
                _stop(nodes.popitem()[1])
            begin = request
        elif verb == "hello" and request.get("protocol") == PROTOCOL:
            reply = hello
        else:
            sys.exit(f"raftproof_kit: not a request of protocol {PROTOCOL}: "
                     f"{line.strip()[:200]}")
        _replies.write(encode(reply) + "\n")
        _replies.flush()

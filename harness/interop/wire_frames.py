"""Reads the field's peer protocol out of what a proxy has recorded: the heads
of requests and answers, and frames with their fields."""

import bisect
import dataclasses

TYPES = ("Hup Beat Prop App AppResp Vote VoteResp Snap Heartbeat "
         "HeartbeatResp Unreachable SnapStatus CheckQuorum TransferLeader "
         "TimeoutNow ReadIndex ReadIndexResp PreVote PreVoteResp").split()
FIELDS = dict(enumerate("type to from term logTerm index entries commit "
                        "snapshot reject rejectHint context".split(), 1))


@dataclasses.dataclass
class Frame:
    """One message, or an empty one that keeps a stream alive."""
    time: float
    source: int
    target: int
    way: str         # message stream, append stream or post
    kind: str        # Of the message; beat
    fields: dict     # Those that are written; of `entries`, their number.


class Cut(Exception):
    """The recording ends within something."""


class Bytes:
    """Pieces one behind the other, and when each byte came."""

    def __init__(self, pieces):
        self.text = b"".join(data for _, data in pieces)
        self.ends = []
        size = 0
        for when, data in pieces:
            size += len(data)
            self.ends.append((size, when))
        self.at = 0

    def take(self, size):
        if self.at + size > len(self.text):
            raise Cut
        self.at += size
        return self.text[self.at - size:self.at]

    def line(self, end=b"\r\n"):
        where = self.text.find(end, self.at)
        if where < 0:
            raise Cut
        return self.take(where + len(end) - self.at)[:-len(end)]

    def number(self):
        return int.from_bytes(self.take(8), "big")

    def time(self):
        piece = bisect.bisect_left(self.ends, self.at, key=lambda end: end[0])
        return self.ends[piece][1]


def fields_of(message):
    """Numbers, and the values of fields that repeat in lists."""
    found = {}
    bytes_ = Bytes([(0, message)])

    def varint():
        value = shift = 0
        while True:
            byte, = bytes_.take(1)
            value |= (byte & 127) << shift
            shift += 7
            if byte < 128:
                return value

    while bytes_.at < len(message):
        tag = varint()
        value = varint()
        if tag & 7 == 2:
            value = bytes_.take(value)
        found.setdefault(tag >> 3, []).append(value)
    return found


def frame(when, ends, way, message):
    found = fields_of(message)
    fields = {FIELDS.get(number, str(number)):
              len(values) if number == 7 else values[0]
              for number, values in found.items()}
    kind = TYPES[fields.pop("type", 0)]
    if kind == "Heartbeat" and not fields.get("to"):
        kind = "beat"
    return Frame(when, *ends, way, kind, fields)


def messages_in(stream, ends):
    while True:
        text = stream.take(stream.number())
        yield frame(stream.time(), ends, "message stream", text)


def appends_in(stream, ends):
    while True:
        kind, = stream.take(1)
        if kind == 2:
            text = stream.take(stream.number())
            yield frame(stream.time(), ends, "append stream", text)
        elif kind == 1:
            entries = stream.number()
            for _ in range(entries):
                stream.take(stream.number())
            commit = stream.number()
            yield Frame(stream.time(), *ends, "append stream", "entries",
                        {"entries": entries, "commit": commit})
        else:
            yield Frame(stream.time(), *ends, "append stream", "beat", {})


def until_cut(frames):
    try:
        yield from frames
    except Cut:
        pass


def head(bytes_):
    """The first line, and the headers by their names in small letters."""
    first, *lines = bytes_.line(b"\r\n\r\n").decode().split("\r\n")
    return first, {name.lower(): value for name, value in
                   (line.split(": ", 1) for line in lines)}


def body(bytes_, headers, first):
    """Pieces, of which those of a chunked body have their times."""
    if "chunked" not in headers.get("transfer-encoding", ""):
        size = 0 if " 204" in first else int(headers.get("content-length", 0))
        return [(bytes_.time(), bytes_.take(size))]
    pieces = []
    try:
        while size := int(bytes_.line(), 16):
            pieces.append((bytes_.time(), bytes_.take(size)))
            bytes_.take(2)
        bytes_.take(2)
    except Cut:
        pass
    return pieces


def exchanges(connection):
    """Yields a request, its headers and body, and the same of its answer."""
    asked, answered = Bytes(connection.asked), Bytes(connection.answered)
    try:
        while True:
            request, sent = head(asked)
            content = body(asked, sent, request)
            answer, came = head(answered)
            yield (request, sent, content, answer, came,
                   body(answered, came, answer))
    except Cut:
        pass


def read(connections):
    """All frames in the order of their times, and the heads: of each kind of
    request the names of the headers, with the values that all members share."""
    frames, heads = [], set()
    for connection in list(connections):
        ends = connection.source, connection.target
        for (request, sent, content,
             answer, came, stream) in exchanges(connection):
            path = request.split()[1]
            what = path.rsplit("/", 1)[0] if "stream" in path else path
            for line, headers in ((request.replace(path, what), sent),
                                  (f"{what}: {answer}", came)):
                heads |= {(line, name) for name in headers}
            if path == "/raft":
                text = b"".join(data for _, data in content)
                frames.append(frame(content[-1][0], ends, "post", text))
            elif " 200 " in answer and "stream" in path:
                # Who has dialled listens.
                read_ = appends_in if "msgapp" in path else messages_in
                frames += until_cut(read_(Bytes(stream), ends[::-1]))
    return sorted(frames, key=lambda one: one.time), heads

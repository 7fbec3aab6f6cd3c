"""The values that clients write: each says who wrote it, and has its length, so
that records of the log begin and end everywhere in a disk's sectors."""

LENGTHS = (0, 0, 7, 40, 90, 300, 620, 900)


def value_of(name):
    """The bytes that stand for a name, like 3.17."""
    writer, _, number = name.partition(".")
    length = LENGTHS[(int(writer) + int(number)) % len(LENGTHS)]
    return name.encode() + b"." + b"x" * length


def name_of(value):
    """The reverse. An AssertionError if nobody has written this."""
    name = value.decode(errors="replace").rpartition(".")[0]
    writer, _, number = name.partition(".")
    if not (writer.isdigit() and number.isdigit() and value_of(name) == value):
        raise AssertionError(f"a read returned {value!r}, which no client "
                             "wrote")
    return name

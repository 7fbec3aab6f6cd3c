"""Short forms of counts, durations and lines."""


def short(number):
    """12345678 as 12.3M."""
    for size, unit in ((10**9, "G"), (10**6, "M"), (10**3, "k")):
        if number >= size:
            return f"{number / size:.1f}{unit}"
    return str(int(number))


def duration(seconds):
    seconds = max(round(seconds), 0)
    hours, minutes = seconds // 3600, seconds // 60 % 60
    return (f"{hours}h{minutes:02}m" if hours else
            f"{minutes}m{seconds % 60:02}s" if minutes else f"{seconds}s")


def abridged(line: str, most: int) -> str:
    """Keeps both ends of a line with more than `most` characters."""
    return line if len(line) <= most else f"{line[:most // 2]} ... {line[-most // 2:]}"

"""Bytes for people."""

MOST = 4096  # Bytes that are shown.


def hexdump(data):
    """Sixteen bytes a line, as numbers and as letters."""
    lines = []
    for at in range(0, min(len(data), MOST), 16):
        row = data[at:at + 16]
        letters = "".join(chr(byte) if 32 <= byte < 127 else "."
                          for byte in row)
        lines.append(f"{at:06x}  {row.hex(' '):<47}  {letters}")
    if len(data) > MOST:
        lines.append(f"... and {len(data) - MOST} more bytes")
    return "\n".join(lines) + "\n"

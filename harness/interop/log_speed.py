"""The log of raft/durable beside that of etcd, part by part on one disk, in
turns."""

import statistics
import subprocess

# What is measured; entries in a save, bytes of each; by what a rate of saves is
# multiplied to give the figure.
SYNCED = (("saves/s, one 100-byte entry per save", 1, 100, 1),
          ("entries/s, 100 entries per save", 100, 100, 100),
          ("MB/s, one 1 kB entry per save", 1, 1_000, 1e-3),
          ("MB/s, one 10 kB entry per save", 1, 10_000, 1e-2),
          ("MB/s, one 100 kB entry per save", 1, 100_000, 1e-1))
UNSYNCED = (("CPU ns per entry, 1 per save, no fsync", 1, 100),
            ("CPU ns per entry, 100 per save, no fsync", 100, 100))
ROW = "{:<46} {:>11} {:>11} {:>6}  {}"


def number(value):
    return f"{value:.0f}" if value >= 100 else f"{value:.1f}"


def row(what, ours, etcds, rest=""):
    print(ROW.format(what, number(ours), number(etcds),
                     f"{ours / etcds:.2f}", rest), flush=True)


def run(program, folder, *arguments):
    """Returns the numbers that a part prints."""
    done = subprocess.run((program, folder, *map(str, arguments)), text=True,
                          stdout=subprocess.PIPE, check=True)
    return [float(text) for text in done.stdout.split()]


def measure(ours, folder, megabytes):
    """Prints how fast ours is with a large log, and with how much memory."""
    print(f"{'':<26} {'MB/s':>8} {'memory (MB)':>13}")
    for part, what in (("fill", "written"), ("recover", "opened"),
                       ("read", "read by a follower")):
        arguments = (megabytes,) if part == "fill" else ()
        rate, memory = run(ours, folder, part, *arguments)
        print(f"{f'{megabytes} MB {what}':<26} {number(rate):>8} "
              f"{number(memory):>13}", flush=True)


def compare(ours, etcds, folder, rounds, megabytes):
    """Prints the medians of so many rounds, and of the rates at which fdatasync
    returned between them."""
    programs = (ours, etcds)
    print(ROW.format("", "Raftproof", "etcd", "ratio", "raw fdatasync/s"))
    for what, entries, size, factor in SYNCED:
        rates, bare = ([], []), []
        for _ in range(rounds):
            for program, mine in zip(programs, rates):
                bare += run(ours, folder, "bare", entries, size, 0.5)
                mine += run(program, folder, "saves", entries, size, 1)
        row(what, *(statistics.median(mine) * factor for mine in rates),
            f"{number(statistics.median(bare))} ({number(min(bare))} to "
            f"{number(max(bare))})")
    for what, entries, size in UNSYNCED:
        costs = ([], [])
        for _ in range(rounds):
            for program, mine in zip(programs, costs):
                mine += run(program, folder, "cpu", entries, size, 1)
        row(what, *(statistics.median(mine) for mine in costs))
    rates = []
    for program in programs:
        run(program, folder, "fill", megabytes)
        rates.append(run(program, folder, "recover"))
    row(f"MB/s, opening a {megabytes} MB log", rates[0][0], rates[1][0])
    row("peak memory while opening (MB)", rates[0][1], rates[1][1])
    run(ours, folder, "fill", megabytes, 100)
    rate, _ = run(ours, folder, "recover")
    print("With 100-byte instead of 1,000-byte entries, Raftproof opens the "
          f"log at {number(rate)} MB/s.")

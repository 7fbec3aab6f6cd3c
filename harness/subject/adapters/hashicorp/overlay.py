"""Writes a `go build -overlay` that makes goroutines run deterministically.

Usage: overlay.py GOROOT FOLDER. The result is FOLDER/overlay.json.

The adapter runs each node in a synctest bubble, on one processor, and collects
garbage only between requests. The edits below remove the remaining sources of
nondeterminism. They are applied to copies of the installed Go's sources.
"""

import json
import pathlib
import sys

# The file, a text that must occur in it exactly once, and the replacement.
EDITS = (
    # The choice among the ready cases of a select.
    ("runtime/select.go", "cheaprandn(uint32(norder + 1))",
     "seededRand() % uint64(norder+1)"),
    # The order of timers that expire at the same time.
    ("runtime/time.go", "t.rand = cheaprand()", "t.rand = uint32(seededRand())"),
    # The functions of math/rand, which hashicorp/raft uses for its timeouts.
    ("math/rand/rand.go", "runtime_rand runtime.rand",
     "runtime_rand runtime.seededRand"),
    # The start of a map iteration. This fixes the order of up to 8 keys.
    ("internal/runtime/maps/table.go", "it.entryOffset = rand()",
     "it.entryOffset = 0"),
    ("internal/runtime/maps/table.go", "it.dirOffset = rand()",
     "it.dirOffset = 0"),
    # Preemption at the end of a time slice.
    ("runtime/proc.go", "pd.schedwhen+forcePreemptNS <= now", "false"),
    # No change: ADDITION calls these functions.
    ("runtime/synctest.go", "func synctestRun(f func())", None),
    ("runtime/synctest.go", "func synctestWait()", None),
)

# A new file of the runtime. It defines the functions that bubble.go declares.
ADDITION = """package runtime

import _ "unsafe"

var seededState uint64

// seededRand is SplitMix64.
//
//go:linkname seededRand
func seededRand() uint64 {
	seededState += 0x9e3779b97f4a7c15
	z := (seededState ^ seededState>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

//go:linkname adapterSeed main.seedRuntime
func adapterSeed(seed uint64) { seededState = seed }

//go:linkname adapterRun main.runInBubble
func adapterRun(f func()) { synctestRun(f) }

//go:linkname adapterWait main.waitUntilIdle
func adapterWait() { synctestWait() }
"""


class MismatchError(Exception):
    """The sources of this Go differ from the ones that EDITS expects."""


def edited_sources(source: pathlib.Path) -> dict[str, str]:
    """Returns the new text of each file, by its path below `source`."""
    texts = {"runtime/seeded.go": ADDITION}
    for name, old, new in EDITS:
        if not (source / name).is_file():
            raise MismatchError(f"{name} is missing")
        text = texts.get(name) or (source / name).read_text(encoding="utf-8")
        if (count := text.count(old)) != 1:
            raise MismatchError(f"{name} has '{old}' {count} times, not once")
        if new is not None:
            texts[name] = text.replace(old, new)
    return texts


def main(arguments: list[str]) -> int:
    if len(arguments) != 2:
        print("usage: overlay.py GOROOT FOLDER", file=sys.stderr)
        return 2
    goroot, folder = (pathlib.Path(path).absolute() for path in arguments)
    try:
        texts = edited_sources(goroot / "src")
    except MismatchError as error:
        print(f"the runtime overlay does not fit the Go in {goroot}: {error}. "
              "It is written for Go 1.26.", file=sys.stderr)
        return 2
    folder.mkdir(parents=True, exist_ok=True)
    replace = {}
    for name, text in texts.items():
        copy = folder / name.replace("/", "_")
        copy.write_text(text, encoding="utf-8")
        replace[str(goroot / "src" / name)] = str(copy)
    (folder / "overlay.json").write_text(json.dumps({"Replace": replace}))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

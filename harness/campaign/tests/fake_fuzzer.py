"""Stands for a libFuzzer target in tests of campaigns: an input takes two seconds
if `SLOW` is in it, and falls if `DIE` is and the target is bad. A slice finds two
inputs, and then, if it is bad, one that falls."""

import pathlib
import sys

PROGRAM = '''#!{python} -S
import os, sys, time
flags = dict(word[1:].split("=", 1) for word in sys.argv[1:]
             if word[0] == "-" and "=" in word)
paths = [word for word in sys.argv[1:] if word[0] != "-"]

def die(data):
    print("==1==ERROR: AddressSanitizer: heap-use-after-free on address 0x1",
          "    #0 0x1 in __asan_memcpy asan.cpp:1:2",
          "    #1 0x2 in raft::Check(int) /b/raft/base/check.h:3:4",
          "    #2 0x3 in raft::wire::Decode(char) /b/raft/wire/codec.cc:5:6",
          "    #3 0x4 in LLVMFuzzerTestOneInput /b/raft/wire/wire_fuzz.cc:9:1",
          sep="\\n", file=sys.stderr)
    if "artifact_prefix" in flags:
        open(flags["artifact_prefix"] + "crash-1", "wb").write(data)
    sys.exit(1)

if flags.get("minimize_crash") == "1":
    open(flags["exact_artifact_path"], "wb").write(b"DIE")
    sys.exit(0)

def run(path):
    data = open(path, "rb").read()
    if {bad} and b"DIE" in data:
        die(data)

for path in paths:
    if os.path.isfile(path):
        run(path)
        slow = b"SLOW" in open(path, "rb").read()
        print("Executed %s in %d ms" % (path, 2000 if slow else 1),
              file=sys.stderr)
if not os.path.isdir(paths[0]):
    sys.exit(0)
if flags.get("set_cover_merge") == "1":
    files = [os.path.join(folder, name)
             for folder in paths[1:] for name in sorted(os.listdir(folder))]
    kept = {{open(file, "rb").read()[:1]: open(file, "rb").read()
            for file in files}}
    with open(flags["merge_control_file"], "w") as control:
        print(len(files), 0, *files, sep="\\n", file=control)
        for i, file in enumerate(files):
            print("STARTED", i, os.path.getsize(file), file=control)
            print("FT", i, 4, 7, 9, file=control)
            print("COV", i, 4, file=control)
    for i, data in enumerate(kept.values()):
        open("%s/%d" % (paths[0], i), "wb").write(data)
    sys.exit(0)
known = sum(len(os.listdir(folder)) for folder in paths)
print("#9 INITED cov: 5 ft: %d corp: 1/1b" % (10 + known), file=sys.stderr)
time.sleep(0.3)
for i in range(2):
    open("%s/new-%d" % (paths[0], i), "wb").write(b"%d" % (known + i))
if "report_slow_units" in flags:
    open(flags["artifact_prefix"] + "slow-unit-1", "wb").write(b"SLOW")
if {bad}:
    die(b"DIE")
print("#99 DONE cov: 5 ft: %d corp: 1/1b" % (12 + known),
      "stat::number_of_executed_units: 99", sep="\\n", file=sys.stderr)
'''


def write(path, bad=False):
    """Writes the program. Returns its path."""
    path = pathlib.Path(path)
    path.write_text(PROGRAM.format(python=sys.executable, bad=bad))
    path.chmod(0o755)
    return path

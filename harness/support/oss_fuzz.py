"""Builds fuzz targets as OSS-Fuzz does: with its flags, and nothing else in the
environment."""

import os
import subprocess

from harness.support.paths import ROOT
from harness.support.toolchain import tool

BUILD = ROOT / "ci/oss-fuzz/build.sh"
FLAGS = ("-O1 -fno-omit-frame-pointer -gline-tables-only "
         "-DFUZZING_BUILD_MODE_UNSAFE_FOR_PRODUCTION")
# As its base image has them.
UNDEFINED = ("bool,array-bounds,float-divide-by-zero,function,"
             "integer-divide-by-zero,return,shift,signed-integer-overflow,"
             "vla-bound,vptr")
SANITIZERS = {
    "address": "-fsanitize=address -fsanitize-address-use-after-scope "
               "-fsanitize=fuzzer-no-link",
    "undefined": f"-fsanitize={UNDEFINED},unsigned-integer-overflow "
                 f"-fno-sanitize-recover={UNDEFINED} "
                 "-fsanitize=fuzzer-no-link",
    "coverage": "-fprofile-instr-generate -fcoverage-mapping -pthread "
                "-Wno-unused-command-line-argument",
}


class Unbuilt(Exception):
    """What the build said."""


def build(folder, flags, engine, targets, **more):
    """Builds targets (none: all) below `folder`. Returns where they are. Raises
    Unbuilt."""
    out, work = folder / "out", folder / "work"
    for path in (out, work):
        path.mkdir(parents=True, exist_ok=True)
    done = subprocess.run(
        ("bash", "-eu", BUILD, *targets), text=True,
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        env={"PATH": os.environ["PATH"], "CC": tool("clang"),
             "CXX": tool("clang++"),
             "CFLAGS": flags, "CXXFLAGS": flags, "LIB_FUZZING_ENGINE": engine,
             "SRC": str(ROOT.parent), "WORK": str(work), "OUT": str(out),
             **more})
    if done.returncode:
        raise Unbuilt(done.stdout[-4000:])
    return out


def build_for(sanitizer, folder, targets, more_flags=""):
    """The same with libFuzzer and one of SANITIZERS."""
    # What stands on libc++ there stands on libstdc++ here: see build.sh.
    flags = f"{FLAGS} {SANITIZERS[sanitizer]} -stdlib=libc++ {more_flags}"
    return build(folder, flags, "-fsanitize=fuzzer", targets,
                 SANITIZER=sanitizer, FUZZING_ENGINE="libfuzzer")

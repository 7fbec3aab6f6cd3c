"""Starts ci/campaign as a fork of the test, which has imported it already.

A campaign keeps its own process, signals, output and exit code. Most of a short one's
time would otherwise go to imports, and to hashing the same program again.
default_campaign_test.py and the manual's test run the script itself. The test must have no threads.
"""

import functools
import gc
import importlib
import os
import pathlib
import runpy
import signal
import subprocess
import sys
import traceback
from typing import Any

from harness.campaign import program
from harness.campaign.engines import targets
from harness.support.paths import ROOT

MODULES = ("batch_mode", "slurm.command", "commands.merge_command", "commands.trace_command")


def run_campaign(words: list[str], environment: dict[str, str]) -> None:
    """Runs in the child, in place of exec. Popen waits until its pipe is closed."""
    code = 1
    try:
        gc.freeze()
        os.closerange(3, os.sysconf("SC_OPEN_MAX"))
        for number in signal.SIGPIPE, signal.SIGXFSZ:  # As a new interpreter does.
            signal.signal(number, signal.SIG_IGN)
        os.environ.clear()
        os.environ.update(environment)
        sys.stdout, sys.stderr = (open(1, "w", closefd=False),
                                  open(2, "w", 1, errors="backslashreplace", closefd=False))
        sys.argv = words
        runpy.run_module("harness.campaign", run_name="__main__")
    except SystemExit as stop:
        code = int(stop.code or 0)
    except BaseException:
        traceback.print_exc()
    finally:
        try:
            sys.stdout.flush()
        finally:
            os._exit(code)


class Popen(subprocess.Popen[Any]):
    def __init__(self, args: Any, **options: Any) -> None:
        words = [str(word) for word in args] if isinstance(args, list | tuple) else [""]
        if words[0] == str(ROOT / "ci/campaign") and "preexec_fn" not in options:
            for before, word in zip(words, words[1:], strict=False):
                if before == "--program" and os.path.isfile(word):
                    program.sum_of(pathlib.Path(word).resolve())
            environment = options.get("env") or os.environ
            options["preexec_fn"] = functools.partial(
                run_campaign, words, {name: str(value) for name, value in environment.items()})
        super().__init__(args, **options)


def install() -> None:
    for name in MODULES:
        importlib.import_module(f"harness.campaign.{name}")
    targets.targets()
    subprocess.Popen = Popen  # type: ignore

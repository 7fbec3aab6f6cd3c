"""Nothing that a command runs lives longer than the command."""

import concurrent.futures
import os
import signal
import subprocess
import sys
import threading
import time

from harness.support import children
from harness.support.case_filter import selected
from harness.support.paths import ROOT

SLEEPS = [sys.executable, "-c", "import time; time.sleep(600)"]


def runs_as_subprocess_does():
    done = children.run(["sh", "-c", "echo out; echo err >&2; exit 3"],
                        stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                        text=True)
    assert (done.returncode, done.stdout, done.stderr) == (3, "out\n", "err\n")


def sigterm_is_an_interrupt():
    children.interruptible()
    threading.Timer(0.2, os.kill, (os.getpid(), signal.SIGTERM)).start()
    try:
        children.run(SLEEPS)
    except KeyboardInterrupt:
        return
    raise AssertionError("it went on")


def an_interrupted_tool_says_so_in_a_line():
    for number in signal.SIGINT, signal.SIGTERM:
        tool = subprocess.Popen(
            [sys.executable, "-c", """
import signal, time
from harness.support import children
signal.signal(signal.SIGINT, signal.default_int_handler)
def main():
    print("begun", flush=True)
    time.sleep(600)
children.run_tool("ci/tool", main)"""], text=True,
            stdout=subprocess.PIPE, stderr=subprocess.PIPE,
            env={**os.environ, "PYTHONPATH": str(ROOT)})
        assert tool.stdout.readline() == "begun\n"
        tool.send_signal(number)
        _, said = tool.communicate(timeout=20)
        assert (tool.returncode, said) == (130, "ci/tool: interrupted\n"), said


def ends_what_other_threads_run():
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        runs = [pool.submit(children.run, SLEEPS) for _ in range(3)]
        while not runs[1].running() or len(children._running) < 2:
            time.sleep(0.01)
        children.end_all()
        codes = []
        for run in runs:
            try:
                codes.append(run.result(timeout=20).returncode)
            except KeyboardInterrupt:
                codes.append("never begun")
        assert len(codes) == 3 and 0 not in codes, codes
        assert codes[2] == "never begun", codes


def main():
    tests = (runs_as_subprocess_does, sigterm_is_an_interrupt,
             an_interrupted_tool_says_so_in_a_line,
             ends_what_other_threads_run)
    tests = selected(tests)
    for test in tests:  # The last one ends all for good.
        test()
    print(f"{len(tests)} passed, 0 failed")


if __name__ == "__main__":
    main()

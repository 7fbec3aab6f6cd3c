#!/usr/bin/env python3
"""Runs harness/interop/raftexample.py."""

import os
import pathlib
import sys

MODULE = "harness.interop.raftexample"
RUNNER = pathlib.Path(__file__).resolve().with_name("run_module.sh")

os.execv(RUNNER, [str(RUNNER), MODULE, *sys.argv[1:]])

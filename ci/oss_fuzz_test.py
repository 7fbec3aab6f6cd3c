#!/usr/bin/env python3
"""Runs ci/checks/oss_fuzz_test.py."""

import os
import pathlib
import sys

MODULE = "ci.checks.oss_fuzz_test"
RUNNER = pathlib.Path(__file__).resolve().with_name("run_module.sh")

os.execv(RUNNER, [str(RUNNER), MODULE, *sys.argv[1:]])

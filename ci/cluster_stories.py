#!/usr/bin/env python3
"""Runs harness/interop/cluster_stories.py."""

import os
import pathlib
import sys

MODULE = "harness.interop.cluster_stories"
RUNNER = pathlib.Path(__file__).resolve().with_name("run_module.sh")

os.execv(RUNNER, [str(RUNNER), MODULE, *sys.argv[1:]])

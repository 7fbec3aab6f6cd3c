#!/usr/bin/env python3
"""Runs harness/campaign/tests/campaign_life_test.py."""

import os
import pathlib
import sys

MODULE = "harness.campaign.tests.campaign_life_test"
RUNNER = pathlib.Path(__file__).resolve().with_name("run_module.sh")

os.execv(RUNNER, [str(RUNNER), MODULE, *sys.argv[1:]])

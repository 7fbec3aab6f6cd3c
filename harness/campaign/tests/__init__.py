"""Tests of campaigns, with stand-ins for raftproof and libFuzzer."""

"""Tests of `ci/campaign batch --slurm`, and the Slurm that they run against."""

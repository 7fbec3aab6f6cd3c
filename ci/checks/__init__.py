"""Tests of the repository itself, and the nightly checks."""

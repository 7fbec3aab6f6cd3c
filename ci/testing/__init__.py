"""The command ci/test."""

"""The parts of ci/lint."""

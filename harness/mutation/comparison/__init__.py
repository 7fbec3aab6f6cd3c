"""The parts of ci/compare."""

"""The parts of ci/install."""

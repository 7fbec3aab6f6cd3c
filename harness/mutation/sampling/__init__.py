"""The parts of `ci/hunt --random`."""

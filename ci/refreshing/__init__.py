"""The steps of ci/refresh."""

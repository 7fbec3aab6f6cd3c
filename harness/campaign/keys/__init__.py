"""Stable keys of violations, and their mapping from release 0.3.0."""

"""Modules that several parts of the harness share."""

"""The Python parts of the test harness."""

"""The Python that checks and packages the repository."""

"""A command of release 0.5.0, which scripts may still call."""

if __name__ == "__main__":
    print("The workflows are current: they read their jobs from `ci/nightly --list`.")

"""The ways in which a trial ends early."""


class CannotRun(Exception):
    """Bad input, or a system that forbids the supervisor. The exit code is 2."""


class NoVerdict(Exception):
    """The trial shows nothing about the server. The exit code is 3."""


class Failure(Exception):
    """The server has failed. The arguments are the signature and a message."""

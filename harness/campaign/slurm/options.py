"""The options of the mode `batch`, with --slurm and --sbatch."""

import argparse
import re
import shlex

from harness.campaign.commands.options import parser_of_campaigns
from harness.campaign.server import add_server

DEFAULT_SECONDS = 60
TASKS_MAX = 9999  # The limit of --shard.
# The submitter sets these sbatch options, or cannot follow a job that has them.
RESERVED = ("--array", "--chdir", "--clusters", "--error", "--help",
            "--open-mode", "--output", "--parsable", "--quiet", "--test-only",
            "--usage", "--version", "--wait", "--wrap")
RESERVED_SHORT = ("-a", "-D", "-M", "-e", "-h", "-o", "-Q", "-V", "-W")


def task_count(text: str) -> int:
    if not re.fullmatch(r"[0-9]{1,4}", text) or not int(text):
        raise argparse.ArgumentTypeError(
            f"must be a number of tasks from 1 to {TASKS_MAX}, not {text!r}")
    return int(text)


def sbatch_options(text: str) -> list[str]:
    """Splits at spaces outside quotes. Nothing is expanded."""
    try:
        words = shlex.split(text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(f"{error}: {text!r}") from None
    for word in words:
        name = word.partition("=")[0]
        # sbatch would run any other word as the job's script.
        if not re.match(r"--?[A-Za-z]", name):
            raise argparse.ArgumentTypeError(
                f"write each option as --name or --name=value, not {word!r}")
        # sbatch accepts abbreviations.
        if word.startswith(RESERVED_SHORT) or any(
                option.startswith(name) for option in RESERVED):
            raise argparse.ArgumentTypeError(
                f"{name} cannot be used in a campaign")
    return words


def add_slurm(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--slurm", type=task_count, metavar="N",
                        help="run N shards as a Slurm job array, then merge "
                        "them and write the report (docs/many-machines.md)")
    parser.add_argument("--sbatch", type=sbatch_options, action="extend",
                        default=[], metavar="OPTIONS",
                        help="more options for sbatch, like "
                        "'--partition=long --mem=4G'; may be repeated")


def attach_values(words: list[str]) -> list[str]:
    """Joins `--sbatch VALUE` into one word: argparse would take a value that
    begins with a dash for an option."""
    joined: list[str] = []
    for word in words:
        if joined[-1:] == ["--sbatch"]:
            joined[-1] += f"={word}"
        else:
            joined.append(word)
    return joined


def is_requested(words: list[str]) -> bool:
    return any(word.partition("=")[0] in ("--slurm", "--sbatch")
               for word in words)


def parser_of_batch(description: str) -> argparse.ArgumentParser:
    parser: argparse.ArgumentParser = parser_of_campaigns(
        description, "--seed --shard --engines --until-violation --json --slurm")
    parser.set_defaults(seconds=DEFAULT_SECONDS)
    add_slurm(parser)
    add_server(parser, "to test with its --faults, --members, --clients, --trial and --pace")
    return parser

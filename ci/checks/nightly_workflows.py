"""Writes the GitHub workflows that run the parts of ci/nightly.

    python3 -m ci.checks.nightly_workflows

Each part gets one job, in nightly.yml or weekly.yml. ci/checks/workflow_test.py
fails if those files are not current.
"""

import argparse
import pathlib
import string
from collections.abc import Mapping

from ci.checks.nightly import PARTS, Part
from harness.support.paths import ROOT

FOLDER = ROOT / ".github/workflows"
CRON = {"nightly": "47 1 * * *", "weekly": "47 9 * * 6"}
JOB_MINUTES_MAX = 360  # GitHub ends a hosted job after 6 hours.
BUILD_MINUTES = 90  # For installing the packages and for cold builds.

HEAD = string.Template("""\
# Generated from the table in ci/checks/nightly.py. Do not edit; run
# `python3 -m ci.checks.nightly_workflows`.
name: $name

on:
  schedule:
    - cron: "$cron"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: $${{ github.workflow }}-$${{ github.ref }}
  cancel-in-progress: $${{ github.event_name == 'pull_request' }}

# Every job has root, namespaces (--privileged), micromamba, the packages of
# ci/test, and the git history, from which earlier releases are built.
jobs:""")
JOB = string.Template("""
  $name:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged$volumes
    timeout-minutes: $limit
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends $packages
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, \
post-cleanup: none}
      - run: git config --global --add safe.directory "$$GITHUB_WORKSPACE" && ci/setup
$free_disk\
      - run: PATH="$$PWD/out/bin:$$PATH" ci/nightly --only $name
$upload""")
# A runner promises 14 GB of disk. These SDKs take about 17 GB more.
VOLUMES = """
      volumes:
        - /usr/local/lib/android:/runner-sdks/android
        - /usr/local/.ghcup:/runner-sdks/haskell"""
FREE_DISK = """\
      - name: Free disk space
        env: {SDKS: /runner-sdks}
        run: find "${SDKS:?}" -mindepth 2 -delete
"""
UPLOAD = string.Template("""\
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: $name, path: $path}
""")


def job(name: str, part: Part) -> str:
    """Raises ValueError if the part does not fit into a job."""
    limit = BUILD_MINUTES + 2 * part.minutes  # A runner may be half as fast.
    if limit > JOB_MINUTES_MAX:
        raise ValueError(f"part {name} needs a job of {limit} minutes, but the "
                         f"limit is {JOB_MINUTES_MAX}: split the part")
    return JOB.substitute(
        name=name, limit=limit,
        packages=" ".join(("ca-certificates", "git", "python3", *part.packages)),
        volumes=VOLUMES if part.large else "",
        free_disk=FREE_DISK if part.large else "",
        upload=UPLOAD.substitute(name=name, path=part.output)
        if part.output else "")


def workflows(parts: Mapping[str, Part]) -> dict[pathlib.Path, str]:
    """The text of each workflow file."""
    texts = {name: HEAD.substitute(name=name, cron=cron)
             for name, cron in CRON.items()}
    for name, part in parts.items():
        texts["weekly" if part.weekly else "nightly"] += job(name, part)
    return {FOLDER / f"{name}.yml": text for name, text in texts.items()}


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.parse_args()
    try:
        texts = workflows(PARTS)
    except ValueError as error:
        parser.error(str(error))
    for path, text in texts.items():
        path.write_text(text)


if __name__ == "__main__":
    main()

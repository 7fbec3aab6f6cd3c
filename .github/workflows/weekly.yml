# Generated from the table in ci/checks/nightly.py. Do not edit; run
# `python3 -m ci.checks.nightly_workflows`.
name: weekly

on:
  schedule:
    - cron: "47 9 * * 6"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

# Every job has root, namespaces (--privileged), micromamba, the packages of
# ci/test, and the git history, from which earlier releases are built.
jobs:
  campaign:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 210
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only campaign
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: campaign, path: out/campaign}

  coverage:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only coverage

  huge-limits:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 100
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only huge-limits

  store-size:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
      volumes:
        - /usr/local/lib/android:/runner-sdks/android
        - /usr/local/.ghcup:/runner-sdks/haskell
    timeout-minutes: 150
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - name: Free disk space
        env: {SDKS: /runner-sdks}
        run: find "${SDKS:?}" -mindepth 2 -delete
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only store-size

  docs:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
      volumes:
        - /usr/local/lib/android:/runner-sdks/android
        - /usr/local/.ghcup:/runner-sdks/haskell
    timeout-minutes: 270
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - name: Free disk space
        env: {SDKS: /runner-sdks}
        run: find "${SDKS:?}" -mindepth 2 -delete
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only docs

  bugs:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 160
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only bugs
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: bugs, path: out/chaos-bugs}

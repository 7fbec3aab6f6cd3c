# The tests and the linters, on each pull request. ci/workflow_test.py runs
# these jobs with stand-in programs.
name: checks

on:
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

# A push replaces its pull request's run.
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

# Containers need --init: without it nothing reaps Bazel's server, and
# `bazel shutdown` fails.
jobs:
  test:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # Some tests create namespaces.
      options: --init --privileged
    timeout-minutes: 120
    steps:
      - name: Install git and Python
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - uses: actions/checkout@v7
      - name: Trust the checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Run the tests
        run: ci/test --keep_going
      - name: Run them with each file compiled alone, and the mutant tests
        run: ci/test --keep_going --config=strict --config=werror

  lint:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init
    timeout-minutes: 60
    steps:
      - name: Install git and Python
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - uses: actions/checkout@v7
      - name: Trust the checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # ci/lint installs ruff from conda-forge with micromamba.
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: out/bin/micromamba
          init-shell: none
          post-cleanup: none
      - name: Run the linters
        run: PATH="$PWD/out/bin:$PATH" ci/lint
      - name: Test the linters
        run: ci/lint_test.py

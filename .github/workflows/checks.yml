# Runs .ci/run on every change. The runs on main fill the build cache that pull
# requests start from.
name: checks

on:
  pull_request:
  push:
    branches: [main]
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
      - uses: ./.github/actions/prepare
        with:
          cache: checks
      - run: .ci/run
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: failed-tests
          path: out/failed-tests

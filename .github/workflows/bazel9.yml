# Runs the library's tests and another module with Bazel 9 and the public registry.
name: bazel9

on:
  schedule:
    - cron: "17 9 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # --init reaps Bazel's server. Some tests create namespaces.
      options: --init --privileged
    timeout-minutes: 180
    steps:
      - name: Install git and Python
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - uses: actions/checkout@v7
      - uses: ./.github/actions/prepare
        with:
          cache: bazel9
      - run: ci/lib/run_module.sh ci.checks.toolchains.public_registry_test

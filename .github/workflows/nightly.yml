# Generated from the table in ci/checks/nightly.py. Do not edit; run
# `python3 -m ci.checks.nightly_workflows`.
name: nightly

on:
  schedule:
    - cron: "47 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

# Every job has root, namespaces (--privileged), micromamba, the packages of
# ci/test, and the git history, from which earlier releases are built.
jobs:
  chaos:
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
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only chaos
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: chaos, path: out/chaos}

  chaos-asan:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 130
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only chaos-asan
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: chaos-asan, path: out/chaos}

  chaos-tsan:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 130
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only chaos-tsan
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: chaos-tsan, path: out/chaos}

  chaos-mixed:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 110
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only chaos-mixed
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: chaos-mixed, path: out/chaos}

  stress:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 110
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only stress

  fuzz:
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
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only fuzz
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: fuzz, path: out/fuzz}

  rapidcheck:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 110
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only rapidcheck
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: rapidcheck, path: out/campaign}

  fuzz-edges:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
      volumes:
        - /usr/local/lib/android:/runner-sdks/android
        - /usr/local/.ghcup:/runner-sdks/haskell
    timeout-minutes: 210
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - name: Free disk space
        env: {SDKS: /runner-sdks}
        run: find "${SDKS:?}" -mindepth 2 -delete
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only fuzz-edges

  canary:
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
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only canary

  subjects:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 130
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only subjects
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: subjects, path: out/subject-campaigns}

  other-bugs:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 110
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only other-bugs

  life:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 110
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only life

  afl:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 92
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3 afl++
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only afl

  oss-fuzz:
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
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only oss-fuzz

  asan:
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
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only asan

  tsan:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 106
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only tsan

  gcc:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
      volumes:
        - /usr/local/lib/android:/runner-sdks/android
        - /usr/local/.ghcup:/runner-sdks/haskell
    timeout-minutes: 210
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - name: Free disk space
        env: {SDKS: /runner-sdks}
        run: find "${SDKS:?}" -mindepth 2 -delete
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only gcc

  interop:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 130
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only interop

  upgrade:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 110
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only upgrade
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: upgrade, path: out/upgrade}

  package:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 140
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only package

  slurm:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 108
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only slurm

  strict:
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
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only strict

  models:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 140
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only models

  reference:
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
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only reference

  toolchains:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 124
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only toolchains

  conda:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
      volumes:
        - /usr/local/lib/android:/runner-sdks/android
        - /usr/local/.ghcup:/runner-sdks/haskell
    timeout-minutes: 180
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - name: Free disk space
        env: {SDKS: /runner-sdks}
        run: find "${SDKS:?}" -mindepth 2 -delete
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only conda

  control:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 170
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only control

  mutants:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init --privileged
    timeout-minutes: 350
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - {uses: actions/checkout@v7, with: {fetch-depth: 0}}
      - uses: mamba-org/setup-micromamba@v3
        with: {micromamba-binary-path: out/bin/micromamba, init-shell: none, post-cleanup: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE" && ci/setup
      - run: PATH="$PWD/out/bin:$PATH" ci/nightly --only mutants
      - uses: actions/upload-artifact@v7
        if: always()
        with: {name: mutants, path: out/hunt/random}

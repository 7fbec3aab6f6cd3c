# Runs a tier of ci/nightly, with one job for each of its parts.
name: nightly

on:
  schedule:
    - cron: "47 1 * * *"
    - cron: "47 9 * * 6"
  workflow_dispatch:
    inputs:
      tier: {type: string, default: nightly, description: Tiers or parts}
  workflow_call:
    inputs:
      tier: {type: string, required: true}

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        env:
          TIER: ${{ inputs.tier }}
          CRON: ${{ github.event.schedule }}
        run: |
          case $CRON in
            *'* * *') TIER=nightly ;;
            ?*) TIER=weekly ;;
          esac
          parts=$(ci/nightly --only "$TIER" --list)
          echo "parts=$parts" >>"$GITHUB_OUTPUT"

  part:
    name: ${{ matrix.name }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # --init reaps Bazel's server. Some tests create namespaces.
      options: --init --privileged
      # A runner promises 14 GB of disk. These SDKs take about 17 GB more.
      volumes:
        - /usr/local/lib/android:/runner-sdks/android
        - /usr/local/.ghcup:/runner-sdks/haskell
    timeout-minutes: ${{ matrix.limit }}
    steps:
      - name: Install git, Python and the part's packages
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3 ${{ matrix.packages }}
      - name: Free disk space
        env: {SDKS: /runner-sdks}
        run: find "${SDKS:?}" -mindepth 2 -delete
      # Earlier releases are built from the history.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
        with:
          cache: ${{ matrix.name }}
      - run: ci/nightly --only ${{ matrix.name }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ matrix.name }}
          path: ${{ matrix.output }}
          if-no-files-found: ignore

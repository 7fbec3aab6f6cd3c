# Campaigns that remember: ten minutes for each pull request, and every night
# some hours on four machines, whose stores become one. What campaigns know
# travels from run to run as a cache; ci/campaign says what the modes do.
# //ci/checks:workflow_test runs all of this with programs that stand for the real ones.
name: campaigns

on:
  pull_request:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
    inputs:
      new_store:
        description: Begin with an empty store if none is restored
        type: boolean
      retire:
        description: The name of a stale violation that is gone

permissions:
  contents: read

# A push replaces its pull request's run. Nightly runs wait for each other, so
# that each begins with the store of the last.
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  CHANGE_TIME: 10m
  NIGHT_TIME: 3h
  SHARDS: 4
  NO_STORE: >-
    No campaign store was restored, so no stored trace is replayed. Unused
    caches expire; each nightly run keeps its store as the artifact
    merged-store.

# Containers need --init: without it nothing reaps Bazel's server, and
# `bazel shutdown` fails.
jobs:
  change:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init
    timeout-minutes: 120
    steps:
      - name: Install git and Python
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
        with:
          cache: campaign
      - name: Restore the campaign store
        uses: actions/cache/restore@v6
        with:
          path: out/campaign
          key: campaigns-
          restore-keys: campaigns-
      - name: Warn if no store was restored
        run: test -f out/campaign/format || echo "::warning::$NO_STORE"
      - name: Run a campaign on the change
        run: ci/campaign pr --base "origin/$GITHUB_BASE_REF" --for "$CHANGE_TIME" --acknowledged ci/acknowledged
      - name: Write the report
        if: always()
        run: ci/campaign report --out report
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: report
          path: report

  night:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - name: Install git and Python
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - uses: actions/checkout@v7
      - uses: ./.github/actions/prepare
        with:
          cache: campaign
      - name: Restore the campaign store
        id: restore
        uses: actions/cache/restore@v6
        with:
          path: out/campaign
          key: campaigns-
          restore-keys: campaigns-
      # An outage of the cache looks like a miss, and this night's store would replace the last.
      - name: Require the store of the last night
        if: steps.restore.outputs.cache-matched-key == '' && !inputs.new_store
        run: |
          echo "::error::$NO_STORE Repeat this job, or run the workflow with new_store."
          exit 1
      - name: Retire a violation
        if: inputs.retire
        env:
          NAME: ${{ inputs.retire }}
        run: ci/campaign trace --retire -- "$NAME"
      - name: Run one shard of the campaign
        id: campaign
        env:
          SHARD: ${{ matrix.shard }}
        run: |
          # All machines begin at one number, each in a window of its own.
          # A repeated job keeps the seed, so that the report counts it as this shard.
          ci/campaign batch --seed "$GITHUB_RUN_ID" \
            --shard "$SHARD/$SHARDS" --engines all \
            --for "$NIGHT_TIME" --acknowledged ci/acknowledged
      - uses: actions/upload-artifact@v7
        if: always() && steps.campaign.outcome != 'skipped'
        with:
          name: store-${{ matrix.shard }}
          overwrite: true
          path: out/campaign

  morning:
    if: always() && github.event_name != 'pull_request'
    needs: night
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --init
    timeout-minutes: 350
    steps:
      - name: Install git and Python
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - uses: actions/checkout@v7
      - uses: ./.github/actions/prepare
        with:
          cache: coverage
      - uses: actions/download-artifact@v8
        with:
          pattern: store-*
          path: stores
      - name: Merge the stores
        id: merge
        run: |
          # A single artifact is extracted without a folder of its own.
          if [ -f stores/format ]; then
            ci/campaign merge stores
          else
            ci/campaign merge stores/store-*
          fi
      - name: Prune redundant fuzz inputs
        run: ci/campaign prune
      - name: Measure code coverage
        run: ci/campaign coverage
      - name: Write the report
        if: always()
        run: ci/campaign report --out report
      # After a night without stores, an empty one would replace all that is known.
      - uses: actions/cache/save@v6
        if: always() && steps.merge.outcome == 'success'
        with:
          path: out/campaign
          key: campaigns-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: always() && steps.merge.outcome == 'success'
        with:
          name: merged-store
          path: out/campaign
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: report
          path: report

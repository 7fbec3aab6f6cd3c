# A nightly campaign on your own Raft. Copy it to .github/workflows/.
name: raftproof
on:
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
concurrency: raftproof
env:
  SUBJECT: python3 tinyraft_adapter.py
  TARBALL: ${{ vars.RAFTPROOF_TARBALL_URL }}
jobs:
  campaign:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - name: Install Raftproof
        run: |
          mkdir "$RUNNER_TEMP/raftproof"
          curl -fsSL "$TARBALL" | tar -xJ --strip-components=1 -C "$RUNNER_TEMP/raftproof"
          echo "$RUNNER_TEMP/raftproof/bin" >>"$GITHUB_PATH"
      - id: restore
        uses: actions/cache/restore@v6
        with:
          path: store
          key: raftproof-
          restore-keys: raftproof-
      - if: steps.restore.outputs.cache-matched-key == '' && github.run_number != 1 && !inputs.new_store
        run: |
          echo "::error::No store was restored. Repeat this job. If the cache has expired, run the workflow with new_store."
          exit 1
      - if: inputs.retire
        env:
          NAME: ${{ inputs.retire }}
        run: raftproof campaign trace --subject "$SUBJECT" --store store --retire -- "$NAME"
      - id: campaign
        run: raftproof campaign --subject "$SUBJECT" --store store --for 30m --acknowledged acknowledged
      - if: always() && steps.campaign.outcome != 'skipped'
        run: raftproof campaign report --subject "$SUBJECT" --store store --out report
      - if: always() && steps.campaign.outcome != 'skipped'
        uses: actions/cache/save@v6
        with:
          path: store
          key: raftproof-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: report
          path: report

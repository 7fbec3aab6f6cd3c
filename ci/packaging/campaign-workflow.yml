# A nightly campaign on your own Raft. Copy it to .github/workflows/.
name: raftproof
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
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
      - uses: actions/cache/restore@v6
        with:
          path: store
          key: raftproof-
          restore-keys: raftproof-
      - run: raftproof campaign --subject "$SUBJECT" --store store --for 30m --acknowledged known.txt
      - if: always()
        run: raftproof campaign report --subject "$SUBJECT" --store store --out report
      - if: always()
        uses: actions/cache/save@v6
        with:
          path: store
          key: raftproof-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: report
          path: report

# For a tag such as v1.2.3, runs the weekly checks, one of which builds and tests
# the tarball and the .deb. If all pass, it keeps those as the artifact `packages`.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  weekly:
    uses: ./.github/workflows/nightly.yml
    with:
      tier: weekly

  package:
    needs: weekly
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: package
          path: out/package
      - name: Compare the tag with the version
        run: |
          if [ ! -f "out/package/raftproof_${GITHUB_REF_NAME#v}_amd64.deb" ]; then
            echo "::error::Tag $GITHUB_REF_NAME does not match raft/base/version.h"
            exit 1
          fi
      - name: Write the checksums
        run: cd out/package && sha256sum raftproof* >SHA256SUMS
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: out/package

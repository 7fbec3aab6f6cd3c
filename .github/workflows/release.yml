# Builds and tests the tarball and the .deb for a tag such as v1.2.3, and keeps
# them as the artifact `packages`. ci/workflow_test.py runs this job with
# stand-in programs.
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
  package:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      # --init reaps Bazel's server. The tests create namespaces.
      options: --init --privileged
    timeout-minutes: 90
    steps:
      - name: Install git and Python
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git python3
      - uses: actions/checkout@v7
      - name: Trust the checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Build and test the packages
        run: ci/nightly --only package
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

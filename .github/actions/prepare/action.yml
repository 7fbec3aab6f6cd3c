name: prepare
description: Installs the tools of ci/test and micromamba, and caches the build.
inputs:
  cache:
    description: The name of the build cache. Jobs with the same builds share one.
    required: true
runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@v3
      with:
        micromamba-binary-path: out/bin/micromamba
        init-shell: none
        post-cleanup: none
    # Linked programs are large and quick to make, so they are not cached.
    # Bazel neither notices a new compiler nor trims its cache, so the key
    # changes with the installed packages and with the week.
    - id: tools
      shell: sh
      run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        echo "$PWD/out/bin" >>"$GITHUB_PATH"
        ci/setup
        mkdir -p out/build-cache
        echo "build --disk_cache=$PWD/out/build-cache" \
          --modify_execution_info=CppLink=+no-cache,TestRunner=+no-cache >.bazelrc.user
        echo "key=$(date +%G-%V)-$(dpkg-query -W | sha256sum | cut -c 1-16)" >>"$GITHUB_OUTPUT"
    - uses: actions/cache@v6
      with:
        path: out/build-cache
        key: build-${{ inputs.cache }}-${{ steps.tools.outputs.key }}-${{ github.sha }}
        restore-keys: build-${{ inputs.cache }}-${{ steps.tools.outputs.key }}-

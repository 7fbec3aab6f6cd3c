# The whole toolchain from conda-forge, for x86-64 Linux. ci/setup installs it.
name: raftproof
channels:
  - conda-forge
  - nodefaults
dependencies:
  # Build tools.
  - bazel=7.7.1
  - clangxx
  - compiler-rt
  - gxx
  - libcxx-devel
  - lld
  - llvm-tools
  # Libraries: see ci/bazel/libraries.bzl.
  - cli11
  - fmt
  - gmock
  - gtest
  - isa-l
  - libboost-headers
  - libprotobuf
  - nlohmann_json
  - openssl
  - rapidcheck
  - rapidjson
  - sqlite
  - xxhash
  - zlib
  # Scripts and tests.
  - bubblewrap
  - cmake
  - curl
  - gdb
  - git
  - make
  - patch
  - pkg-config
  - python
  - pyyaml
  - selenium
  - shellcheck
  - util-linux
  - zip

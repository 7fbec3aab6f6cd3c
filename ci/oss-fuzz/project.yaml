# For OSS-Fuzz. Whoever hands the project in says where it lives and who is told.
homepage: "https://github.com/OWNER/raftproof"
main_repo: "https://github.com/OWNER/raftproof.git"
primary_contact: "OWNER@example.org"
language: c++
base_os_version: ubuntu-24-04
fuzzing_engines:
  - libfuzzer
  - afl
# No memory: it would need every library instrumented.
sanitizers:
  - address
  - undefined

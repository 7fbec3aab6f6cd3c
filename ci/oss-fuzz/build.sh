#!/usr/bin/env bash
# Builds the fuzz targets for OSS-Fuzz and ClusterFuzzLite, with the compiler,
# flags and engine that their variables name. $OUT gets each program with its
# seeds, its dictionary and its options.
#
#   build.sh [TARGET...]     default: all
set -euo pipefail

here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
cd "$here/../.."
: "${CXX:?}" "${WORK:?}" "${OUT:?}" "${LIB_FUZZING_ENGINE:?}"

bazel() {
  command bazel --output_base="$WORK/bazel" "$@"
}
trap 'bazel shutdown' EXIT

# Our toolchain takes its compiler from this folder. The linker searches it first,
# and finds only archives there: the programs must run with libc alone.
tools=$WORK/tools
mkdir -p "$tools" "$OUT"
# The compiler finds its headers relative to its folder, which /bin may only link to.
compiler=$(realpath "$(dirname "$(command -v "$CXX")")")/${CXX##*/}
printf '#!/bin/sh\nexec %q "$@"\n' "$compiler" >"$tools/clang-19"
chmod +x "$tools/clang-19"
for name in crypto ssl stdc++; do
  ln -sf "$("$CXX" -print-file-name="lib$name.a")" "$tools/"
done

options=(--define=toolchain=clang_oss_fuzz --config=static "--repo_env=RAFTPROOF_TOOLS=$tools"
  "--linkopt=-L$tools" --linkopt=-static-libgcc --strip=never --spawn_strategy=local
  # clang 18 has all that std::expected needs, but reports an older standard.
  --cxxopt=-D__cpp_concepts=202002L --cxxopt=-Wno-error)
read -ra flags <<<"${CXXFLAGS:-}"
for flag in "${flags[@]}"; do
  # The installed libraries need libstdc++.
  [[ $flag == -stdlib=libc++ ]] || options+=("--copt=$flag" "--linkopt=$flag")
done
read -ra flags <<<"$LIB_FUZZING_ENGINE"
options+=("${flags[@]/#/--linkopt=}")
for name in "${!AFL_@}"; do
  options+=("--action_env=$name")
done
# Coverage reports find the sources below this folder.
options+=("--copt=-ffile-compilation-dir=$(bazel info "${options[@]}" execution_root)")

targets="attr(tags, '\bfuzz\b', //raft/... + //invariants/... + //harness/...)"
for name; do
  [[ $(bazel query "filter(':$name\$', $targets)") ]] ||
    { echo "ci/oss-fuzz/build.sh: unknown fuzz target $name" >&2 && exit 2; }
done
(($# == 0)) || targets="filter(':($(IFS='|' && echo "$*"))\$', $targets)"

# Builds the targets of a kind (ci/bazel/fuzz.bzl), with further options.
build() {
  local kind=$1 label labels name
  shift
  labels=$(bazel query "attr(tags, '$kind', $targets)")
  [[ $labels ]] || return 0
  # shellcheck disable=SC2086 # Labels have no spaces.
  bazel build "${options[@]}" "$@" "--symlink_prefix=$WORK/links/" $labels
  for label in $labels; do
    name=${label#*:}
    install "$WORK/links/bin/${label/://}" "$OUT/$name"
    python3 -m zipfile -c "$OUT/${name}_seed_corpus.zip" "corpus/fuzz/${name%_fuzz}/"
    [[ ! -e $here/${name%_fuzz}.dict ]] || cp "$here/${name%_fuzz}.dict" "$OUT/$name.dict"
    [[ $kind == component ]] || cp "$here/cluster.options" "$OUT/$name.options"
  done
}

build component
build cluster --config=library-coverage

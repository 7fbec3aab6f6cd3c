#!/usr/bin/env bash
# Builds the fuzz targets as OSS-Fuzz and ClusterFuzzLite want it: their
# variables say how, and $OUT gets each binary with its seeds, its dictionary and
# its options. Needs no Bazel: sources.txt says what is compiled.
#
#   build.sh [TARGET...]     all of them, if none is named
set -euo pipefail

here=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
cd "$here/../.."

fail() {
  echo "ci/oss-fuzz/build.sh: $1" >&2
  exit 2
}

for name in CXX WORK OUT LIB_FUZZING_ENGINE; do
  [[ -n ${!name:-} ]] || fail "\$$name is not set; OSS-Fuzz's images do that"
done

# The packages that are linked stand on libstdc++, and so must all else.
read -ra flags <<<"${CXXFLAGS:-}"
flags=("${flags[@]/-stdlib=libc++/}")
mapfile -t flags < <(printf '%s\n' "${flags[@]}" | sed '/^$/d')
flags+=(-std=c++23 -I. "-I$WORK/generated"
  -DBOOST_ASIO_SEPARATE_COMPILATION)

knows_expected() {
  "$CXX" "${flags[@]}" "$@" -fsyntax-only -x c++ - 2>/dev/null \
    <<<'#include <expected>
static_assert(std::expected<int, int>(7).has_value());'
}

# clang 18 has all that std::expected needs, but does not say so.
if ! knows_expected; then
  concepts=(-Wno-builtin-macro-redefined -D__cpp_concepts=202002L)
  knows_expected "${concepts[@]}" ||
    fail "$CXX has no std::expected: it takes clang 18 and libstdc++ 12"
  flags+=("${concepts[@]}")
fi

# The lines of sources.txt that say what a target is made of: its main with its
# defines, and the sources that it shares with others.
main_of() {
  sed -n "s/^main $1 //p" "$here/sources.txt"
}

# Prints the first source of each unit, which gives the unit its name.
sources_of() {
  echo ci/bazel/third_party/static_fmt.cc
  awk -v target="$1" '
    /^for / { wanted = index($0 " ", " " target " ") }
    /^  [^+]/ && wanted { print $1 }
    $NF == "raft/durable/crc32c.cc" && wanted {
      print "ci/oss-fuzz/crc32_iscsi.cc" }' "$here/sources.txt"
}

# Writes the unit that starts with this source, and prints its path.
unit_of() {
  local first=$1 unit=$WORK/generated/${1//\//-}
  if [[ $first == *.proto ]]; then
    echo "$WORK/generated/${first%.proto}.pb.cc"
    return
  fi
  awk -v first="$first" '
    BEGIN { print "#include \"" first "\"" }
    $1 != "+" { inside = $1 == first }
    $1 == "+" && inside { print "#include \"" $2 "\"" }' \
    "$here/sources.txt" >"$unit"
  echo "$unit"
}

clusters=$(sed -n 's/^clusters //p' "$here/sources.txt")

runs_clusters() {
  [[ " $clusters " == *" $1 "* ]]
}

# The cluster targets have their own objects of the harness, without coverage.
# Only libFuzzer also reads the coverage goals. The sanitizers stay as given:
# MemorySanitizer, for one, needs every file.
variant_of() {
  local target=$1 source=$2
  if runs_clusters "$target" && [[ $source == @(harness|invariants)/* &&
    ${flags[*]} == *fuzzer-no-link* ]]; then
    echo uncovered/
  fi
}

object_of() {
  echo "$WORK/objects/$1.o"
}

# Compiles one source: name of the object, then what the compiler is told. One
# that is there may be of other sources, or of another sanitizer.
compile() {
  local object own=()
  object=$(object_of "$1")
  [[ $1 != uncovered/* ]] || own=(-fno-sanitize=fuzzer-no-link)
  shift
  mkdir -p "$(dirname "$object")"
  "$CXX" "${flags[@]}" "${own[@]}" -c "$@" -o "$object"
}

link() {
  local target=$1 source objects=()
  while read -r source; do
    objects+=("$(object_of "$(variant_of "$target" "$source")$source")")
  done < <(sources_of "$target")
  read -ra engine <<<"$LIB_FUZZING_ENGINE"
  # From an archive, the linker takes only the objects that the target uses.
  rm -f "$WORK/$target.a"
  ar qcsT "$WORK/$target.a" "${objects[@]}"
  "$CXX" "${flags[@]}" "$(object_of "$target")" "$WORK/$target.a" \
    "${engine[@]}" -Wl,-Bstatic -lprotobuf -lxxhash -lssl -lcrypto -lz \
    -Wl,-Bdynamic -static-libstdc++ -static-libgcc -o "$OUT/$target"
}

# What stands beside the binary.
accompany() {
  local target=$1 words=$here/${1%_fuzz}.dict
  rm -f "$OUT/${target}_seed_corpus.zip"
  python3 -m zipfile -c "$OUT/${target}_seed_corpus.zip" \
    "corpus/fuzz/${target%_fuzz}/"
  [[ ! -e $words ]] || cp "$words" "$OUT/$target.dict"
  ! runs_clusters "$target" || cp "$here/cluster.options" "$OUT/$target.options"
}

targets=("$@")
((${#targets[@]})) ||
  mapfile -t targets < <(sed -n 's/^main \([^ ]*\) .*/\1/p' "$here/sources.txt")

mkdir -p "$WORK/generated" "$OUT"
find raft harness -name '*.proto' -exec \
  protoc --cpp_out="$WORK/generated" {} +

# A line for each source: the object's name, and what the compiler is told.
all_sources() {
  for target in "${targets[@]}"; do
    echo "$target $(main_of "$target")"
  done | sort -u
  for target in "${targets[@]}"; do
    sources_of "$target" | while read -r source; do
      echo "$source $(variant_of "$target" "$source")"
    done
  done | sort -u | while read -r source variant; do
    echo "$variant$source $(unit_of "$source")"
  done | sort # It waits for all units, some of which are written twice.
}

for target in "${targets[@]}"; do
  [[ -n $(main_of "$target") ]] || fail "unknown fuzz target $target"
done
running=0
while read -ra words; do
  compile "${words[@]}" &
  running=$((running + 1))
  if ((running == $(nproc))); then
    wait -n
    running=$((running - 1))
  fi
done < <(all_sources)
while ((running)); do
  wait -n
  running=$((running - 1))
done

for target in "${targets[@]}"; do
  link "$target"
  accompany "$target"
done

#!/usr/bin/env bash
# Runs the compiler with the precompiled header that fits the file (compiler.bzl).
# docs/contributing/build-time.md lists all that it changes.
set -uo pipefail

compiler=%{compiler}
favors_build_time=%{favors_build_time}
nm=%{nm}
objcopy=%{objcopy}

# Huge pages and longer free lists speed up the compiler and the linker.
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=33554432
GLIBC_TUNABLES+=:glibc.malloc.tcache_count=4096

dependency_file=
first_folder=
headers=
is_cold=
is_hot=
keeps_templates_local=
only_preprocesses=
optimization=
output=
project_headers=()
records_paths=
requires_headers=
source=
uses_cli11=
words=()
writes_object=1
for word in "$@"; do
  case ${words[*]: -1} in
    -iquote) first_folder=${first_folder:-$word} ;;
    -MF) dependency_file=$word ;;
    -o) output=$word ;;
  esac
  case $word in
    *_test.cc | */test_generators.cc) headers=tests source=$word ;;
    *.cc) headers=sources source=$word ;;
    *.h.precompiled) project_headers+=("$word") ;;
    -E) only_preprocesses=1 writes_object= ;;
    -fsyntax-only) writes_object= ;;
    -g | -fcoverage-mapping) records_paths=1 ;;
    -O*) optimization=$word ;;
    # Markers from .bazelrc. A precompiled header fits only the same macros.
    -DRAFTPROOF_COLD) is_cold=1 && continue ;;
    -DRAFTPROOF_HOT) is_hot=1 && continue ;;
    -DRAFTPROOF_IGNORELIST) word=-fsanitize-ignorelist=${0%/*}/ignorelist.txt ;;
    -DRAFTPROOF_REQUIRE_PCH) requires_headers=1 && continue ;;
    -DRAFTPROOF_KEEP_TEMPLATES_LOCAL) keeps_templates_local=1 && continue ;;
    -DRAFTPROOF_USES_CLI11) uses_cli11=1 && continue ;;
  esac
  words+=("$word")
done
if [[ $is_cold && $favors_build_time ]]; then
  optimization=-O0 keeps_templates_local=1
  words+=(-O0)
elif [[ $favors_build_time && $headers && $optimization == -O1 ]]; then
  # Less for the optimizer to process. Sanitizers need the markers.
  [[ $* == *-fsanitize=* ]] || words+=(-Xclang -disable-lifetime-markers -fno-strict-aliasing)
  [[ $is_hot ]] ||
    words+=(-mllvm -inline-threshold=25 -mllvm -inlinehint-threshold=50 -mllvm -fast-isel)
fi
[[ $uses_cli11 && $optimization == -O0 ]] && headers=commands

# Prints the files of the project that the source includes, transitively.
included_files() {
  awk -F '"' -v source="$source" 'BEGIN {
    for (queue[count = 1] = source; done < count; close(file)) {
      for (file = queue[++done]; (getline <file) > 0;)
        if (/^#include "/ && !seen[$2]++) print queue[++count] = $2
    }
  }'
}

# Prints the largest precompiled header of the project that the source includes.
# A mutant's changed headers are in a folder before the checkout, and get none.
project_header() {
  local folder header included usable=()
  [[ $first_folder == . && ${project_headers[*]} && ! $records_paths ]] || return
  included=$'\n'$(included_files)$'\n'
  for folder in "${project_headers[@]}"; do
    header=${folder#*/bin/}
    [[ $included == *$'\n'"${header%.precompiled}"$'\n'* ]] &&
      usable+=("$folder/$headers.h.gch/0.pch")
  done
  ((${#usable[@]})) && header=$(ls -LS "${usable[@]}") && echo "${header%%/0.pch*}"
}

# Compiles with a precompiled header, and sets `status`. Fails if it does not fit.
fits() {
  local messages
  messages=$("$compiler" "$@" "${words[@]}" 2>&1)
  status=$?
  ((status == 0)) ||
    [[ $requires_headers || ! $messages =~ precompiled\ (header|file)|(PCH|AST)\ file ]] || return
  [[ -z $messages ]] || printf '%s\n' "${messages//\/proc\/self\/cwd\//}" >&2
}

compile() {
  local header=${0%/*}/$headers.h project status
  if [[ -e $header && ! $only_preprocesses ]]; then
    if project=$(project_header) && fits -include-pch "$project"; then
      # Bazel knows the headers by their relative paths.
      ((status)) || [[ ! $dependency_file ]] || sed -i 's|/proc/self/cwd/||g' "$dependency_file"
      return "$status"
    fi
    fits -include "$header" && return "$status"
  fi
  "$compiler" "${words[@]}"
}

# The linker keeps the first copy of each template and inline function. Making
# an unoptimized file's copies local keeps them out of the optimized code. Data
# stays shared, so static variables and type information remain unique. nm also
# marks thread-local data and weak C functions with W; those stay shared too.
# Without a target, nm would first load every linker plugin.
make_templates_local() {
  "$nm" --target=elf64-little --format=sysv "$output" |
    LC_ALL=C sed -n '/^_Z.*| *W *| *FUNC|/s/ *|.*//p' >"$output.weak" &&
    echo main.none >>"$output.weak" && # objcopy refuses an empty list.
    "$objcopy" --remove-section=.group --localize-symbols="$output.weak" "$output" &&
    rm "$output.weak"
}

compile || exit
if [[ $writes_object && $keeps_templates_local && $optimization == %{local_templates_at} ]]; then
  make_templates_local
fi

#!/usr/bin/env bash
# Runs the compiler with the precompiled header that fits the file (compiler.bzl).
set -uo pipefail

compiler=%{compiler}
favors_build_time=%{favors_build_time}
nm=%{nm}
objcopy=%{objcopy}

# Huge pages and longer free lists speed up the compiler and the linker.
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=33554432
GLIBC_TUNABLES+=:glibc.malloc.tcache_count=4096

headers=
is_cold=
is_hot=
keeps_templates_local=
only_preprocesses=
optimization=
output=
requires_headers=
uses_cli11=
words=()
for word in "$@"; do
  [[ ${words[*]: -1} == -o ]] && output=$word
  case $word in
    *_test.cc | */test_generators.cc) headers=tests ;;
    *.cc) headers=sources ;;
    -E) only_preprocesses=1 ;;
    -O*) optimization=$word ;;
    # Markers from .bazelrc. A precompiled header fits only the same macros.
    -DRAFTPROOF_COLD) is_cold=1 && continue ;;
    -DRAFTPROOF_HOT) is_hot=1 && continue ;;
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

compile() {
  local header=${0%/*}/$headers.h messages status
  if [[ -e $header && ! $only_preprocesses ]]; then
    messages=$("$compiler" -include "$header" "${words[@]}" 2>&1)
    status=$?
    if ((status == 0)) ||
      [[ $requires_headers || ! $messages =~ precompiled\ (header|file)|(PCH|AST)\ file ]]; then
      [[ -z $messages ]] || printf '%s\n' "$messages" >&2
      return "$status"
    fi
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
if [[ $keeps_templates_local && $optimization == %{local_templates_at} ]]; then
  make_templates_local
fi

#!/usr/bin/env bash
# Runs the compiler with the precompiled system headers that fit the file
# (compiler.bzl), and carries out the markers of optimization.bzl and .bazelrc.
set -uo pipefail

compiler=%{compiler}
nm=%{nm}
objcopy=%{objcopy}

# Huge pages and longer free lists speed up the compiler and the linker.
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=33554432
GLIBC_TUNABLES+=:glibc.malloc.tcache_count=4096

headers=
keeps_templates_local=
output=
requires_headers=
uses_cli11=
words=()
writes_object=1
for word in "$@"; do
  [[ ${words[*]: -1} != -o ]] || output=$word
  case $word in
    *_test.cc | */test_generators.cc) headers=tests ;;
    *.cc) headers=sources ;;
    -fsyntax-only) writes_object= ;;
    # The markers are removed: a precompiled header fits only the same macros.
    -DRAFTPROOF_IGNORELIST) word=-fsanitize-ignorelist=${0%/*}/ignorelist.txt ;;
    -DRAFTPROOF_REQUIRE_PCH) requires_headers=1 && continue ;;
    -DRAFTPROOF_KEEP_TEMPLATES_LOCAL) keeps_templates_local=1 && continue ;;
    -DRAFTPROOF_USES_CLI11) uses_cli11=1 && continue ;;
  esac
  words+=("$word")
done
[[ ! $uses_cli11 ]] || headers=commands

# Compiles again without the precompiled header if the file's options fit none.
compile() {
  local header=${0%/*}/$headers.h messages status
  if [[ -e $header ]]; then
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

# Makes the object's templates and inline functions local, so that the linker
# cannot give them to code with other options. Data stays shared, so static
# variables and type information remain unique. nm also marks thread-local data
# and weak C functions with W; those stay shared too. Without a target, nm would
# first load every linker plugin.
make_templates_local() {
  "$nm" --target=elf64-little --format=sysv "$output" |
    LC_ALL=C sed -n '/^_Z.*| *W *| *FUNC|/s/ *|.*//p' >"$output.weak" &&
    echo main.none >>"$output.weak" && # objcopy refuses an empty list.
    "$objcopy" --remove-section=.group --localize-symbols="$output.weak" "$output" &&
    rm "$output.weak"
}

compile || exit
[[ ! $writes_object || ! $keeps_templates_local ]] || make_templates_local

#!/usr/bin/env bash
# Runs the compiler with the precompiled header that fits the file (compiler.bzl).
set -u

compiler=%{compiler}
headers=
optimization=
uses_cli11=
only_preprocesses=
words=()
for word in "$@"; do
  case $word in
    *_test.cc) headers=tests ;;
    *.cc) headers=sources ;;
    # A marker from .bazelrc. A precompiled header fits only the same macros.
    -DRAFTPROOF_USES_CLI11) uses_cli11=1 && continue ;;
    -O*) optimization=$word ;;
    -E) only_preprocesses=1 ;;
  esac
  words+=("$word")
done
[[ $uses_cli11 && $optimization == -O0 ]] && headers=commands
header=${0%/*}/$headers.h
[[ -e $header && ! $only_preprocesses ]] || exec "$compiler" "${words[@]}"

messages=$("$compiler" -include "$header" "${words[@]}" 2>&1)
status=$?
# Options that the user adds, such as --copt=-O3, may fit no variant.
if ((status)) && [[ $messages =~ precompiled\ (header|file)|(PCH|AST)\ file ]]; then
  echo "note: compiling without precompiled headers; none fits these options" >&2
  exec "$compiler" "${words[@]}"
fi
[[ -z $messages ]] || printf '%s\n' "$messages" >&2
exit "$status"

#!/usr/bin/env bash
# Precompiles a header of the project (precompiled.bzl).
#
#   precompile.sh VARIANT HEADER OUTPUT [OPTION...]
#
# VARIANT names one of the toolchain's precompiled headers, such as tests.h.gch/0.
set -euo pipefail

declare -A commands=([VARIANT]=COMMAND) # compiler.bzl fills this in.

# The output records the absolute paths of its files. These hold in any sandbox.
export PWD=/proc/self/cwd
echo "#include \"$2\"" |
  eval "${commands[$1]}" '-include-pch "${0%/*}/$1" -iquote . "${@:4}" -c -x c++-header - -o "$3"'

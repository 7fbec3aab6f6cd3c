# shellcheck shell=bash
# The environment of every command in ci/. Source it from bash. It sets `root`
# to the checkout and leaves the working directory as it is.

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
export PYTHONPATH=$root${PYTHONPATH:+:$PYTHONPATH}
# ci/setup unpacks Boost here if the system has another version, possibly later.
boost_headers=$root/out/boost/usr/include
if [[ :${CPLUS_INCLUDE_PATH:-}: != *":$boost_headers:"* ]]; then
  export CPLUS_INCLUDE_PATH=$boost_headers${CPLUS_INCLUDE_PATH:+:$CPLUS_INCLUDE_PATH}
  export CMAKE_INCLUDE_PATH=$boost_headers${CMAKE_INCLUDE_PATH:+:$CMAKE_INCLUDE_PATH}
fi
# ci/setup creates this link if the checkout uses conda-forge, possibly later.
# Tests already have its target on PATH, and may put fakes before it.
if [[ :$PATH: != *":$root/out/conda/bin:"* &&
  :$PATH: != *":$(readlink "$root/out/conda" 2>/dev/null || echo none)/bin:"* ]]; then
  export PATH=$root/out/conda/bin:$PATH
  # CMake would prefer the system's libraries to those of its own environment.
  export CMAKE_PREFIX_PATH=${CMAKE_PREFIX_PATH:+$CMAKE_PREFIX_PATH:}$root/out/conda
fi

# shellcheck shell=bash
# Part of ci/setup: installs the conda-forge environment, and writes the Bazel
# options that depend on the installed toolchain. Uses ci/setup's `root` and
# `fail`.
# shellcheck disable=SC2154

conda_program() {
  command -v micromamba || command -v mamba || command -v conda
}

# Replaces a file with standard input unless it has that content already.
write_if_changed() {
  local content
  content=$(cat)
  [[ -e $1 && $(<"$1") == "$content" ]] || printf '%s\n' "$content" >"$1"
}

# Bazel 7 enables modules and toolchain resolution. Both are turned off, so that
# it reads WORKSPACE and downloads nothing, as Bazel 4 does. Later versions read
# MODULE.bazel, and need no option.
version_options() {
  local version
  version=$(cd "$root" && "$1" --version) || fail "'$1 --version' failed"
  [[ $version == 'bazel 7.'* ]] || return 0
  echo "common --noenable_bzlmod"
  echo "build --noincompatible_enable_cc_toolchain_resolution"
}

configure_bazel() {
  local options
  options=$(version_options bazel) || exit 1
  [[ ! -d $boost_headers ]] || options+="
build --repo_env='RAFTPROOF_BOOST=$boost_headers'
build --repo_env='CPLUS_INCLUDE_PATH=$boost_headers'
build --action_env='CPLUS_INCLUDE_PATH=$boost_headers'
build --action_env='CMAKE_INCLUDE_PATH=$boost_headers'"
  write_if_changed "$root/.bazelrc.toolchain" <<<"$options"
}

create_environment() {
  local prefix=$1 program
  program=$(conda_program) ||
    fail "conda-forge needs micromamba, mamba or conda on PATH"
  [[ $(uname -sm) == "Linux x86_64" ]] ||
    fail "the conda-forge environment is for x86-64 Linux"
  echo "ci/setup: installing the toolchain (3 GB) into $prefix"
  # An interrupted installation is started again.
  rm -rf "$prefix"
  CONDA_ALWAYS_YES=true MAMBA_ALWAYS_YES=true "$program" env create --quiet \
    --prefix "$prefix" --file "$root/ci/environment.yml" >&2 ||
    fail "cannot install ci/environment.yml"
  # conda-forge's own launcher splits arguments at spaces, and needs an activated
  # environment. Bazel's tools find their libraries only below the environment.
  rm -f "$prefix/bin/bazel"
  cat >"$prefix/bin/bazel" <<'END'
#!/usr/bin/env bash
prefix=$(dirname "$(dirname "$(readlink -f "$0")")")
[[ ${1-} == --version ]] || set -- "--output_user_root=$prefix/share/bazel" "$@"
JAVA_HOME=$prefix/lib/jvm exec "$prefix/bin/bazel-real" "$@"
END
  chmod +x "$prefix/bin/bazel"
  touch "$prefix/complete"
}

# Installs the Go that the kit for threaded Go needs.
install_recent_go() {
  local prefix=$root/out/go-1.26 program
  [[ ! -e $prefix/complete ]] || return 0
  program=$(conda_program) ||
    fail "Go 1.26 comes from conda-forge: put micromamba, mamba or conda on PATH"
  echo "ci/setup: installing Go 1.26 into $prefix"
  rm -rf "$prefix"
  "$program" create --yes --quiet --prefix "$prefix" --override-channels \
    --channel conda-forge go-nocgo=1.26 >&2 || fail "cannot install Go 1.26"
  touch "$prefix/complete"
}

has_browser() {
  command -v chromium >/dev/null && command -v chromedriver >/dev/null
}

# Checkouts with the same ci/environment.yml share one environment. The link
# out/conda selects it: ci/lib/env.sh puts out/conda/bin on PATH.
use_conda() {
  local hash prefix options
  hash=$(sha256sum <"$root/ci/environment.yml")
  prefix=$(readlink "$root/out/conda" || true)
  [[ $prefix == */conda-${hash:0:12} ]] ||
    prefix=${XDG_CACHE_HOME:-~/.cache}/raftproof/conda-${hash:0:12}
  mkdir -p "${prefix%/*}" "$root/out"
  (
    flock 9
    [[ -e $prefix/complete ]] || create_environment "$prefix" 9>&-
  ) 9>"$prefix.lock"
  ln -sfn "$prefix" "$root/out/conda"
  options=$(version_options "$prefix/bin/bazel") || exit 1
  write_if_changed "$root/.bazelrc.toolchain" <<END
$options
common --repo_env='RAFTPROOF_TOOLS=$prefix/bin'
build --action_env='PATH=$prefix/bin:/usr/local/bin:/usr/bin:/bin'
test --test_env='CMAKE_PREFIX_PATH=$prefix'
test --test_tag_filters=-debian$(has_browser || echo ,-browser)
END
}

report_tests_left_out() {
  [[ -L $root/out/conda ]] || return 0
  echo "ci/setup: the tests tagged 'debian' will not run, because they need" \
    "Debian's static libraries or packaging tools" >&2
  has_browser || echo "ci/setup: the tests tagged 'browser' will not run," \
    "because chromium or chromedriver is not on PATH" >&2
}

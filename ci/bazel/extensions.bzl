"""The module extension of MODULE.bazel. Bazel 4 never loads this file."""

load("//ci/bazel:libraries.bzl", "system_libraries")

def _system_impl(_):
    system_libraries(proto_toolchain = False)

system = module_extension(implementation = _system_impl)

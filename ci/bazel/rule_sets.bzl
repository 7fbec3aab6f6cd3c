"""The rule sets that Bazel 4 to 7 would download for a WORKSPACE.

These versions have the rules built in, so each set only forwards to them.
"""

def _forward(*rules):
    return "".join([
        "def %s(**attributes):\n    native.%s(**attributes)\n" % (rule, rule)
        for rule in rules
    ])

def _export(names):
    """A .bzl file can export a built-in name only through another file."""
    lines = ['load("//cc:built_in.bzl", "built_in_%s")' % name for name in names]
    lines += ["%s = built_in_%s" % (name, name) for name in names]
    return "\n".join(lines) + "\n"

_CC_NAMES = ["CcInfo", "CcToolchainConfigInfo", "cc_common"]

_FILES = {
    "bazel_skylib": {
        "BUILD": "",
        "bzl_library.bzl": "def bzl_library(**_):\n    pass\n",
    },
    "remote_coverage_tools": {
        "BUILD": """
package(default_visibility = ["//visibility:public"])
filegroup(name = "coverage_report_generator")
filegroup(name = "lcov_merger")
""",
    },
    "rules_cc": {
        "cc/BUILD": "",
        "cc/built_in.bzl": "".join(["built_in_%s = %s\n" % (name, name) for name in _CC_NAMES]),
        "cc/common/BUILD": "",
        "cc/common/cc_common.bzl": _export(["cc_common"]),
        "cc/common/cc_info.bzl": _export(["CcInfo"]),
        "cc/defs.bzl": _export(_CC_NAMES) + _forward(
            "cc_binary",
            "cc_import",
            "cc_library",
            "cc_proto_library",
            "cc_test",
            "cc_toolchain",
            "cc_toolchain_suite",
            "fdo_prefetch_hints",
            "fdo_profile",
            "objc_import",
            "objc_library",
        ),
        "cc/find_cc_toolchain.bzl": """
load("@bazel_tools//tools/cpp:toolchain_utils.bzl", "find_cpp_toolchain")
find_cc_toolchain = find_cpp_toolchain
""",
    },
    "rules_java": {
        "java/BUILD": "",
        "java/defs.bzl": _forward(
            "java_binary",
            "java_import",
            "java_library",
            "java_runtime",
            "java_test",
            "java_toolchain",
        ),
    },
    "rules_proto": {
        "proto/BUILD": "",
        "proto/defs.bzl": _forward("proto_lang_toolchain", "proto_library"),
    },
    "rules_python": {
        "python/BUILD": "",
        "python/defs.bzl": _forward("py_binary", "py_library", "py_test"),
    },
    "rules_shell": {
        "shell/BUILD": "",
        "shell/sh_binary.bzl": _forward("sh_binary"),
        "shell/sh_test.bzl": _forward("sh_test"),
    },
}

def _rule_set_impl(ctx):
    for path, text in ctx.attr.files.items():
        ctx.file(path, text)

_rule_set = repository_rule(_rule_set_impl, attrs = {"files": attr.string_dict()})

def rule_sets():
    """Declares each rule set that the workspace has not declared itself."""
    for name, files in _FILES.items():
        if not native.existing_rule(name):
            _rule_set(name = name, files = files)

"""Precompiles a header of the project, on top of the toolchain's headers.

See docs/contributing/build-time.md.
"""

load("@rules_cc//cc:find_cc_toolchain.bzl", "find_cc_toolchain")
load("@rules_cc//cc/common:cc_common.bzl", "cc_common")
load("@rules_cc//cc/common:cc_info.bzl", "CcInfo")

def _precompiled_header_impl(ctx):
    tools = find_cc_toolchain(ctx).all_files.to_list()
    scripts = [file for file in tools if file.path.endswith("/tools/precompile.sh")]
    if not scripts:
        return [CcInfo()]
    headers = depset(
        ctx.files.hdrs,
        transitive = [dep[CcInfo].compilation_context.headers for dep in ctx.attr.deps],
    )
    warnings = [option for option in ctx.fragments.cpp.cxxopts if option.startswith("-W")]
    folder = ctx.attr.header + ".precompiled"
    outputs = []
    for base in [file for file in tools if file.dirname.endswith(".gch")]:
        variant = base.path.rpartition("/tools/")[2]
        output = ctx.actions.declare_file("%s/%s.pch" % (folder, variant))
        ctx.actions.run(
            arguments = [variant, "%s/%s" % (ctx.label.package, ctx.attr.header), output.path] +
                        ["-iquote", ctx.bin_dir.path] + warnings,
            executable = scripts[0],
            inputs = depset([base], transitive = [headers]),
            mnemonic = "PrecompileHeader",
            outputs = [output],
            use_default_shell_env = True,
        )
        outputs.append(output)

    # The folder has no header. Its name on the command line is for compiler.sh.
    return [CcInfo(compilation_context = cc_common.create_compilation_context(
        headers = depset(outputs),
        quote_includes = depset(["/".join([ctx.bin_dir.path, ctx.label.package, folder])]),
    ))]

# Does nothing unless the toolchain favors build time (compiler.bzl).
precompiled_header = rule(
    implementation = _precompiled_header_impl,
    attrs = {
        "deps": attr.label_list(providers = [CcInfo]),
        "hdrs": attr.label_list(allow_files = True),
        "header": attr.string(doc = "one of `hdrs`"),
        "_cc_toolchain": attr.label(default = "@bazel_tools//tools/cpp:current_cc_toolchain"),
    },
    fragments = ["cpp"],
    toolchains = ["@bazel_tools//tools/cpp:toolchain_type"],
)

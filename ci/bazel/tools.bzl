"""Finds the installed programs that repository rules need.

Repository rules depend on RAFTPROOF_TOOLS but not on PATH, so a changed PATH
rebuilds nothing. `bazel sync --configure` searches again.
"""

# A directory that is searched before PATH. ci/setup sets it for conda-forge.
TOOLS_VARIABLE = "RAFTPROOF_TOOLS"

CLANG = ["clang-19", "clang"]
GCC = ["gcc-12", "gcc"]

def find_tool(ctx, names):
    """Returns the path of the first of `names` that is installed, or fails."""
    directory = ctx.os.environ.get(TOOLS_VARIABLE)
    found = []
    if directory:
        found += [ctx.path("%s/%s" % (directory, name)) for name in names]
    found += [ctx.path(name) if name.startswith("/") else ctx.which(name) for name in names]
    for path in found:
        if path and path.exists:
            return path
    fail("%s is missing: run ci/setup" % " or ".join(names))

def output_of(ctx, arguments):
    """Runs a command and returns its result. Fails if the command does."""
    result = ctx.execute(arguments)
    if result.return_code:
        fail("%s failed: %s" % (arguments[0], result.stderr))
    return result

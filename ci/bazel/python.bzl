"""Python tests that run in the checkout."""

load("@rules_shell//shell:sh_test.bzl", "sh_test")

def checkout_test(name, size, src = None, args = [], **kwargs):
    """Runs a Python file of this package as a module, in the checkout.

    The test reads files that Bazel does not track, so it runs every time and
    outside the sandbox.

    Args:
      name: the name of the test.
      size: as for sh_test.
      src: the Python file, NAME.py by default.
      args: the arguments of the module.
      **kwargs: further attributes of sh_test.
    """
    src = src or name + ".py"
    module = (native.package_name() + "/" + src[:-len(".py")]).replace("/", ".")
    sh_test(
        name = name,
        size = size,
        srcs = ["//ci:run_module.sh"],
        args = [module] + args,
        data = [src] + kwargs.pop("data", []),
        tags = ["external", "local"] + kwargs.pop("tags", []),
        **kwargs
    )

# The `env` of a sandboxed test that imports modules from its `data`.
IMPORTS_FROM_DATA = {"PYTHONPATH": "."}

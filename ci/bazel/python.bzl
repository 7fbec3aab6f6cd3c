"""Python tests. See docs/contributing/build-time.md."""

load("@rules_shell//shell:sh_test.bzl", "sh_test")

def _checkout_digest_impl(ctx):
    digest = ctx.actions.declare_file(ctx.label.name + ".digest")
    ctx.actions.run_shell(
        arguments = [ctx.label.name.upper(), ctx.info_file.path, digest.path],
        command = 'grep "^STABLE_CHECKOUT_$1 " "$2" >"$3" || ' +
                  "! echo 'the tests need the --workspace_status_command of .bazelrc'",
        inputs = [ctx.info_file],
        outputs = [digest],
        use_default_shell_env = True,
    )
    return [DefaultInfo(files = depset([digest]), runfiles = ctx.runfiles([digest]))]

# A file that changes with the checkout's files of the kind that has its name.
checkout_digest = rule(implementation = _checkout_digest_impl)

def python_test(name, data = [], env = {}, imports = [], reads = [], **kwargs):
    """An sh_test of a Python script, which follows --test_filter.

    Args:
      name: as for sh_test.
      data: as for sh_test.
      env: as for sh_test.
      imports: the folders from which it imports modules of its `data`.
      reads: the kinds of the checkout's files that it reads beside its `data`:
        "cpp", "pages" and "rest".
      **kwargs: further attributes of sh_test.
    """
    if native.package_name().startswith(("harness", "ci/checks/compat")):
        # Otherwise each campaign has git compare the whole checkout.
        env = dict(env, RAFTPROOF_PINNED_COMMIT = "0000000")
    sh_test(
        name = name,
        data = data + ["//ci/bazel/python:" + part for part in ["startup"] + reads],
        env = dict(
            env,
            PYTHONPATH = ":".join(imports + ["ci/bazel/python"]),
            # Python finds a script's `data` in the checkout, by its links.
            RAFTPROOF_TEST_READS = " ".join(depset(reads + ["rest"]).to_list()),
        ),
        **kwargs
    )

def checkout_test(name, size, src = None, args = [], reads = [], **kwargs):
    """Runs a Python file of this package as a module of the checkout, unsandboxed.

    Args:
      name: the name of the test.
      size: as for sh_test.
      src: the Python file, NAME.py by default.
      args: the arguments of the module.
      reads: "cpp" and "pages", if it reads those. It may read all other files.
      **kwargs: further attributes of python_test.
    """
    src = src or name + ".py"
    module = (native.package_name() + "/" + src[:-len(".py")]).replace("/", ".")
    python_test(
        name = name,
        size = size,
        srcs = ["//ci:lib/run_module.sh"],
        args = [module] + args,
        data = [src] + kwargs.pop("data", []),
        reads = reads + ["rest"],
        tags = ["local"] + kwargs.pop("tags", []),
        **kwargs
    )

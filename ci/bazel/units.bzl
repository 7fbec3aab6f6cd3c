"""Unity builds: a package's library sources are compiled as one unit.

The files of a package instantiate mostly the same templates, so compiling them
together is several times faster. `--define=units=0` turns this off, and makes
`cc_library` below the ordinary rule.

A BUILD file loads `cc_library` from here and ends with `compile_as_units()`.
See docs/contributing/build-time.md.
"""

load("@rules_cc//cc/common:cc_info.bzl", "CcInfo")
load("//ci/bazel:optimization.bzl", "COMMAND", plain_cc_library = "cc_library")
load("//ci/bazel:test_units.bzl", "declare_test_unit")

_DISABLED = "//ci/bazel:no_units"

# Subcommands have a unit of their own. They have many more dependencies than
# the rest of their package, and other options.
_LIBRARY_UNIT = "unit"
_COMMAND_UNIT = "unit_command"

def _unit_label(unit):
    return Label(unit)

def _is_generated(source):
    return source.startswith(":")

def _member_impl(ctx):
    return [CcInfo(linking_context = ctx.attr._unit[CcInfo].linking_context)]

# Links a library to its unit, and records the library's attributes for
# compile_as_units, which cannot read them through a select(). The dependency is
# implicit so that `query --noimplicit_deps` lists only a target's own sources.
_unit_member = rule(
    implementation = _member_impl,
    attrs = {
        "library": attr.string(),
        "library_deps": attr.string_list(),
        "library_hdrs": attr.string_list(),
        "library_srcs": attr.string_list(),
        "unit": attr.string(),
        "_unit": attr.label(default = _unit_label, providers = [CcInfo]),
    },
)

# gcc takes the sources that a unit includes for headers.
_PREAMBLE = """#ifndef __clang__
#pragma GCC diagnostic ignored "-Wsubobject-linkage"
#endif
"""

def _unit_source_impl(ctx):
    ctx.actions.write(ctx.outputs.out, _PREAMBLE + "".join([
        '#include "%s/%s"\n' % (ctx.label.package, source)
        for source in ctx.attr.sources
    ]))

_unit_source = rule(
    implementation = _unit_source_impl,
    attrs = {"out": attr.output(), "sources": attr.string_list()},
)

def cc_library(
        name,
        srcs = [],
        hdrs = [],
        deps = [],
        visibility = None,
        own_unit = False,
        **kwargs):
    """A cc_library whose sources join the package's unit in a unity build.

    Args:
      name: as in cc_library.
      srcs: as in cc_library, without select().
      hdrs: as in cc_library, without select().
      deps: as in cc_library, without select().
      visibility: as in cc_library.
      own_unit: True compiles the library as a unit of its own, so that its
        users do not link the rest of the package.
      **kwargs: any other attribute, such as `testonly`, `alwayslink` or `copts`,
        keeps the library out of the unit.
    """
    sources = [source for source in srcs if source.endswith(".cc")]
    if sources and not kwargs:
        is_command = any([source.endswith("_command.cc") for source in sources])
        shared_unit = _COMMAND_UNIT if is_command else _LIBRARY_UNIT
        kwargs = {"copts": COMMAND} if is_command else {}
        _unit_member(
            name = name + "_unit_member",
            library = name,
            library_deps = deps,
            library_hdrs = hdrs,
            library_srcs = srcs,
            tags = ["manual"],
            unit = "//%s:%s" % (
                native.package_name(),
                "%s_%s" % (name, shared_unit) if own_unit else shared_unit,
            ),
            visibility = ["//visibility:private"],
        )
        srcs = select({
            _DISABLED: srcs,
            "//conditions:default": [
                source
                for source in srcs
                if source not in sources and not _is_generated(source)
            ],
        })
        deps = deps + select({
            _DISABLED: [],
            "//conditions:default": [":%s_unit_member" % name],
        })
    plain_cc_library(
        name = name,
        srcs = srcs,
        hdrs = hdrs,
        deps = deps,
        visibility = visibility,
        **kwargs
    )

def _normalize(label):
    """Returns one spelling per label: a bare name for this package's targets."""
    if hasattr(native, "package_relative_label"):  # Bazel 7 renames repositories.
        target = native.package_relative_label(label)
        is_local = target == native.package_relative_label(":" + target.name)
        return target.name if is_local else str(target)
    own = native.repository_name() + "//"
    if label.startswith(own):
        label = label[len(own) - 2:]
    if label.startswith("//") and ":" not in label:
        label += ":" + label.rpartition("/")[2]
    package, _, name = label.rpartition(":")
    return name if package in ("", "//" + native.package_name()) else label

def _inputs(members, rules):
    """Returns the files and the dependencies of the unit of `members`.

    The members depend on the unit, so the unit cannot depend on them, nor on a
    header-only library that uses them. It takes their files instead.
    """
    libraries = {
        name: (rule["hdrs"], rule["deps"])
        for name, rule in rules.items()
        if rule["kind"] == "cc_library" and rule["srcs"] == ()
    }
    for member in members:
        libraries[member["library"]] = (
            member["library_hdrs"] + member["library_srcs"],
            member["library_deps"],
        )
    files = {}
    deps = {member["library"]: True for member in members}
    for _ in range(len(libraries)):
        for name in [name for name in deps if name in libraries]:
            deps.pop(name)
            own_files, own_deps = libraries[name]
            files.update({_normalize(file): True for file in own_files})
            deps.update({_normalize(dep): True for dep in own_deps})
    return sorted(files), sorted(deps)

def _declare_unit(name, members, rules, apart, copts):
    """Declares one unit's library and returns its .cc files."""
    files, deps = _inputs(members, rules)
    sources = [file for file in files if file.endswith(".cc")]
    listed = [source for group in apart for source in group]
    groups = [[source for source in sources if source not in listed]]
    groups += [[source for source in group if source in sources] for group in apart]

    # A program may link the unit without the library that lists a generated file.
    compiled = [
        _normalize(source)
        for member in members
        for source in member["library_srcs"]
        if _is_generated(source)
    ]
    for number, group in enumerate(groups):
        if len(group) > 1:
            out = "part%d_%s.cc" % (number, name)
            _unit_source(
                name = "%s_part%d" % (name, number),
                out = out,
                sources = group,
                tags = ["manual"],
                visibility = ["//visibility:private"],
            )
            compiled.append(out)
        else:
            compiled += group

    # One archive holds all parts, so they can call each other with any linker.
    plain_cc_library(
        name = name,
        srcs = compiled,
        copts = COMMAND if name.endswith(_COMMAND_UNIT) else copts,
        textual_hdrs = [file for file in files if file not in compiled],
        tags = ["manual"],
        visibility = ["//visibility:private"],
        deps = deps,
    )
    return sources

def compile_as_units(apart = [], copts = []):
    """Declares the package's units. Must follow the last library and test.

    Args:
      apart: lists of .cc files that stay out of the main unit. Each list is
        compiled as a further unit. A file needs this if one of its local names
        clashes with another file's. It needs a list of its own if it has flags
        of its own, or if a mutant replaces it in a unity build.
      copts: of the units, from optimization.bzl. Those of subcommands get COMMAND.
    """
    rules = native.existing_rules()
    declare_test_unit(rules, _normalize)
    units = {}
    for rule in rules.values():
        if rule["kind"] == "_unit_member":
            units.setdefault(rule["unit"].rpartition(":")[2], []).append(rule)
    sources = []
    for name, members in units.items():
        sources += _declare_unit(name, members, rules, apart, copts)
    for group in apart:
        for source in group:
            if source not in sources:
                fail("compile_as_units: %s is not a source of a unit" % source)

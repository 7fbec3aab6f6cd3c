"""A Bazel module registry of stand-ins, to test MODULE.bazel without a network.

It has a module for each dependency of ours and of Bazel itself. Most are empty.
The caller provides rules_cc and the other rule sets.
"""

import json
import pathlib
import re
import shutil

from ci.checks.toolchains.scratch import write

DEPENDENCY = re.compile(r'bazel_dep\(name = "([\w-]+)", version = "([^"]+)"')
FORWARDED = ("rules_cc", "rules_java", "rules_python", "rules_shell")

# What the platforms module inside Bazel's installation needs.
PLATFORMS_MODULE = """\
bazel_dep(name = "rules_license", version = "{license}")
use_repo(use_extension("//host:extension.bzl", "host_platform"), "host_platform")
"""
LICENSE_FILES = {"rules/BUILD": "", "rules/license.bzl": "def license(**_):\n    pass\n"}


def write_registry(registry: pathlib.Path, module_file: pathlib.Path,
                   install_base: pathlib.Path, external: pathlib.Path) -> None:
    """`external` holds a folder for each name in FORWARDED."""
    built_in = (install_base / "embedded_tools/MODULE.bazel").read_text()
    modules = DEPENDENCY.findall(built_in + module_file.read_text())
    # Bazel's local_config_platform module asks for this version.
    modules.append(("platforms", "0.0.7"))
    sources = registry / "sources"
    shutil.copytree(install_base / "platforms", sources / "platforms")
    for name in FORWARDED:
        shutil.copytree(external / name, sources / name)
    write(sources / "rules_license", LICENSE_FILES)
    write(registry, {"bazel_registry.json": "{}"})
    for name, version in modules:
        text = f'module(name = "{name}", version = "{version}")\n'
        if name == "platforms":
            text += PLATFORMS_MODULE.format(license=dict(modules)["rules_license"])
        source = {"type": "local_path", "path": str(sources / name)}
        write(sources / name, {"MODULE.bazel": text})
        write(registry / "modules" / name / version,
              {"MODULE.bazel": text, "source.json": json.dumps(source)})

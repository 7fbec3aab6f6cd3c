"""Mutants that are linked into programs, for the tests of those programs."""

load("@rules_cc//cc:defs.bzl", "cc_library")

def planted_library(name, source, patch = None):
    """Compiles a patched copy of a source file.

    In a program, the copy replaces the library's object file: it is linked
    first, and defines all of that file's symbols. The file must be in no unit.

    Args:
      name: of the library.
      source: the label of a .cc file that its package exports.
      patch: changes only that file; corpus/bugs/NAME.patch by default.
    """
    folder, _, path = source.partition(":")
    patched = "%s/%s" % (name, path.rpartition("/")[2])
    native.genrule(
        name = name + "_source",
        srcs = [source, patch or "//corpus:bugs/%s.patch" % name],
        outs = [patched],
        cmd = "patch --quiet --fuzz=0 --follow-symlinks --read-only=ignore --output=$@ $(SRCS)",
        tags = ["manual"],
    )
    cc_library(
        name = name,
        srcs = [patched],
        alwayslink = True,
        # The original's includes are checked.
        features = ["-layering_check"],
        tags = ["manual"],
        visibility = [
            "//harness:__pkg__",
            "//harness/fuzz:__pkg__",
        ],
        deps = [folder],
    )

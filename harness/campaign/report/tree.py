"""Coverage as a tree of folders."""


def tree_of(files):
    """Nested rows of `files`, which are covered lines and all lines by path."""
    root = {"name": "", "covered": 0, "lines": 0, "parts": {}}
    for path, (covered, lines) in sorted(files.items()):
        at = root
        for name in ["", *path.split("/")]:
            if name:
                at = at["parts"].setdefault(
                    name, {"name": name, "covered": 0, "lines": 0, "parts": {}})
            at["covered"] += covered
            at["lines"] += lines
    return listed(root)


def listed(row):
    """With its parts as a list, what has most uncovered lines first; a folder
    that holds nothing but one folder is one with it."""
    parts = [listed(part) for part in row["parts"].values()]
    if len(parts) == 1 and parts[0]["parts"] and row["name"]:
        return dict(parts[0], name=f"{row['name']}/{parts[0]['name']}")
    parts.sort(key=lambda part: (part["covered"] - part["lines"], part["name"]))
    return dict(row, parts=parts)

"""Prints the page for mkdocstrings: the package of the Python client, and each other type that its signatures name."""

import sys
from collections.abc import Iterator
from contextlib import suppress

import griffe

PACKAGE = "synod_client"


def named_paths(member: griffe.Object | griffe.Alias) -> Iterator[str]:
    """Yields the paths of the names in the signatures of this member, and of all public members in it."""
    target = member.final_target if isinstance(member, griffe.Alias) else member
    expressions: list[str | griffe.Expr | None] = []
    if isinstance(target, griffe.Function):
        expressions = [target.returns, *(parameter.annotation for parameter in target.parameters)]
    elif isinstance(target, griffe.TypeAlias):
        expressions = [target.value]
    elif isinstance(target, griffe.Attribute):
        expressions = [target.annotation]
    for expression in expressions:
        if isinstance(expression, griffe.Expr):
            yield from (part.canonical_path for part in expression.iterate() if isinstance(part, griffe.ExprName))
    for name, inner in target.all_members.items():
        if not name.startswith("_"):
            yield from named_paths(inner)


def main(sources: str) -> None:
    package = griffe.load(PACKAGE, search_paths=[sources])
    shown = [package[str(name)] for name in package.exports or []]
    exported = len(shown)
    for member in shown:  # grows
        for path in named_paths(member):
            if path.startswith(f"{PACKAGE}.") and not any(each.canonical_path == path for each in shown):
                with suppress(KeyError):  # a type parameter
                    shown.append(package.modules_collection[path])
    print(f"::: {PACKAGE}\n\n## Types in signatures\n\nThe package does not export these names.\n")
    for member in shown[exported:]:
        print(f"::: {member.path}")
        print("    options: {show_root_heading: true, show_root_full_path: false, show_root_toc_entry: true,")
        print("              show_attribute_values: true, heading_level: 3}\n")


if __name__ == "__main__":
    main(sys.argv[1])

"""A module imports only from its own floor and from lower ones, and no imports form a circle."""

import ast
from graphlib import TopologicalSorter
from pathlib import Path

import synod_client

PACKAGE = synod_client.__name__

# The lowest floor comes first.
FLOORS = {
    "errors and time": "_errors _waiting _guarantee _lag _pulse _turns",
    "the connection": "_startup _sidecar _arguments",
    "the session": "_claim _threads _stream _stuck _retirement _session _process",
    "holds and calls": "_hold _decorator _work _calls _shared_watches _watch _snapshot _candidate _fences _transaction",
    "features": "_job _view _membership _locator _group _bound_key _cache _registration _update",
    "the client": "_values _writes _client __init__ pytest_plugin",
}
FLOOR_OF = {module: floor for floor, modules in enumerate(FLOORS.values()) for module in modules.split()}
SOURCES = {file.stem: file.read_text(encoding="utf-8") for file in Path(synod_client.__file__).parent.glob("*.py")}


def imports(source):
    """The modules of the package that a source imports, also inside functions and under TYPE_CHECKING."""
    names = []
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            names += [alias.name for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            origin = f"{PACKAGE}.{node.module or ''}".rstrip(".") if node.level else node.module
            names += [f"{origin}.{alias.name}" for alias in node.names]
    own = [f"{name}.".split(".")[1] for name in names if name.partition(".")[0] == PACKAGE]
    return {name if name in SOURCES else "__init__" for name in own}


def test_each_module_has_a_floor():
    assert set(FLOOR_OF) == set(SOURCES)


def test_no_module_imports_from_a_higher_floor():
    pairs = [(module, other) for module, source in SOURCES.items() for other in imports(source)]
    assert [(module, other) for module, other in pairs if FLOOR_OF[other] > FLOOR_OF[module]] == []


def test_no_imports_form_a_circle():
    TopologicalSorter({module: imports(source) for module, source in SOURCES.items()}).prepare()


def test_each_form_of_an_import_counts():
    source = """
import json, synod_client._view
from synod_client import Client
if TYPE_CHECKING:
    from ._hold import Hold
def later():
    from . import _job
"""
    assert imports(source) == {"_view", "__init__", "_hold", "_job"}

"""Run asyncio code as nodes of Ordeal.

Subclass Node, describe it with an ordeal.Protocol, and call serve(). Import this package before
the code under test. The manual page blocking-code.md lists the limits. The package needs
CPython 3.9 or later, and the module `ordeal`.
"""

from .loop import seeded_hash
from .network import host
from .node import Node, serve
from .stdlib import install

__all__ = ["Node", "host", "seeded_hash", "serve"]

install()

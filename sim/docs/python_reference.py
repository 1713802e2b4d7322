"""Prints parts of the Python SDK's reference, from its signatures, docstrings and comments.

Usage: python_reference.py NAME... Each NAME is a public class or function of ordeal.py.
"""

import ast
import re
import sys
import textwrap
from collections.abc import Iterator
from pathlib import Path
from typing import Union

SOURCE = (Path(__file__).parents[2] / "protocols/external/python/ordeal.py").read_text()
LINES = SOURCE.splitlines()


def item(name: str, text: str) -> str:
    line = f"- `{name}`" + (": " + " ".join(text.split()) if text else "")
    return textwrap.fill(line, 100, subsequent_indent="  ", break_on_hyphens=False)


def signature(function: ast.FunctionDef) -> str:
    """Omits `self` and the types."""
    for argument in ast.walk(function.args):
        if isinstance(argument, ast.arg):
            argument.annotation = None
    return f"{function.name}({re.sub('^self(, )?', '', ast.unparse(function.args))})"


def attribute(statement: ast.AnnAssign) -> str:
    """Its description is the comment at the end of its line."""
    code, _, comment = LINES[statement.lineno - 1].strip().partition("  # ")
    code = re.sub(r"ClassVar\[(.*)]", r"\1", code).replace("field(default_factory=list)", "[]")
    return item(code, comment)


def members(definition: ast.ClassDef) -> Iterator[str]:
    for statement in definition.body:
        if isinstance(statement, ast.AnnAssign) and ast.unparse(statement.target)[0] != "_":
            yield attribute(statement)
        elif isinstance(statement, ast.FunctionDef) and statement.name[0] != "_":
            if section := re.fullmatch(r" *# ---- (.*) ----", LINES[statement.lineno - 3]):
                title, _, remark = section[1].partition(". ")
                yield f"\n### {title}\n" + (f"\n{remark}\n" if remark else "")
            yield item(signature(statement), ast.get_docstring(statement) or "")


def describe(definition: Union[ast.ClassDef, ast.FunctionDef], is_alone: bool) -> str:
    """A class that is alone has its heading in the page. Others are list items."""
    text = ast.get_docstring(definition) or ""
    if isinstance(definition, ast.FunctionDef):
        return item(signature(definition), text)
    listed = "\n".join(members(definition))
    if is_alone:
        return f"{text}\n\n{listed}"
    return f"{item(definition.name, text)}\n{textwrap.indent(listed, '  ')}"


def main() -> None:
    definitions = {statement.name: statement for statement in ast.parse(SOURCE).body
                   if isinstance(statement, (ast.ClassDef, ast.FunctionDef))}
    for name in sys.argv[1:]:
        print(describe(definitions[name], len(sys.argv) == 2))


if __name__ == "__main__":
    main()

"""Prints sim/cli/template/released-sdks.txt, from the commits that name the folders in samples/."""

import subprocess
import zlib
from collections.abc import Iterator
from pathlib import Path


def git(*arguments: str) -> bytes:
    return subprocess.check_output(["git", *arguments])


def sdk_files(commit: str) -> Iterator[tuple[str, str]]:
    """Yields the target and the source of each SDK file in a manifest."""
    paths = git("ls-tree", "-r", "--name-only", commit).decode().splitlines()
    manifests = [git("show", f"{commit}:{path}") for path in paths if path.endswith("manifest")]
    for line in b"".join(manifests).decode().splitlines():
        target, _, source = line.partition(" ")
        if source.startswith("protocols/external/"):
            yield from ((target + path.removeprefix(source), path) for path in paths
                        if source in (path, path.rpartition("/")[0] + "/"))


commits = [path.name for path in Path("tests/compat/samples").iterdir() if path.is_dir()]
lines = {f"{target} {zlib.crc32(git('show', f'{commit}:{source}')):08x}"
         for commit in commits for target, source in sdk_files(commit)}
print("# Each SDK file of each release, and its CRC-32. tests/compat/released_sdks.py prints this.")
print(*sorted(lines), sep="\n")

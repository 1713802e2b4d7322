"""Prints sim/cli/template/released-sdks.txt, from the commits that name the folders in samples/."""

import re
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


def release(commit: str) -> list[int]:
    found = re.search(rb'ORDEAL_RELEASE "(.*)"', git("show", f"{commit}:sim/base/version.h"))
    assert found
    return [int(part) for part in found[1].split(b".")]


commits = [path.name for path in Path("tests/compat/samples").iterdir() if path.is_dir()]
rows = sorted((f"{target} {zlib.crc32(git('show', f'{commit}:{source}')):08x}", release(commit))
              for commit in commits for target, source in sdk_files(commit))
print("# Each released SDK file, its CRC-32, and its last release. "
      "See tests/compat/released_sdks.py.")
for file, last in dict(rows).items():
    print(file, ".".join(map(str, last)))

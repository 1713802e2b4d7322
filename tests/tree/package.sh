#!/bin/sh
# Usage: package.sh ORDEAL PACKAGE
# Builds PACKAGE with `make deb`, and unpacks it. Checks that it works outside the source tree, and
# has the same runs as the ordinary command ORDEAL. Run it from the top of the source tree.
set -eux
ordinary=$(realpath "$1")
scratch=$(realpath "$(mktemp -d)")
trap 'rm -r "$scratch"' EXIT

rm -f "$2"
make deb
dpkg-deb --extract "$2" "$scratch/root"
cd "$scratch"
unset ORDEAL BUILD
PATH=$scratch/root/usr/bin:$PATH

# The name of a shipped scenario needs the package's data, and so does a new project.
ordeal run raft/chaos --seeds 1..2 --out packaged
"$ordinary" run raft/chaos --seeds 1..2 --no-plots --out ordinary
diff ordinary/raft-chaos/runs.csv packaged/raft-chaos/runs.csv
ordeal init project
make -C project test FUZZ_RUNS=10 RUN_FLAGS=--no-plots

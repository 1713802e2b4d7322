#!/bin/sh
# Tests the adapter for etcd's Raft library: runs repeat exactly, and default fuzzing finds the
# planted bugs and no others.
#
#     tests/external/etcd.sh ORDEAL ADAPTER DIRECTORY
set -eux
ordeal=$(realpath "$1")
adapter=$(realpath "$2")
scenarios=$(realpath scenarios/external)
rm -rf "$3"
mkdir -p "$3"
cd "$3"
ln -s "$adapter" etcd

for out in first second; do
	"$ordeal" run "$scenarios/etcd-chaos.yaml" --exec ./etcd --seeds 1..3 --no-plots --out "$out"
done
cmp first/etcd-chaos/runs.csv second/etcd-chaos/runs.csv

"$ordeal" fuzz --exec ./etcd --runs "${FUZZ_RUNS:-100}"

# $1: a planted bug; $2: the checker that must detect it; $3: the number of runs.
finds() {
	"$ordeal" run "$scenarios/etcd-$1.yaml" --exec ./etcd --no-bugs --no-plots
	"$ordeal" fuzz --exec ./etcd --bug "etcd.$1" --runs "$3" --found "$1" --findings-exit 0 \
		--shrink-budget 1000
	for finding in "$1/etcd-$2"-*.yaml; do
		"$ordeal" run "$finding" --exec ./etcd --no-plots | grep "violated $2"
		"$ordeal" run "$finding" --exec ./etcd --no-plots --no-bugs
	done
}
finds send-before-persist persist-before-send 5
finds no-fsync persist-before-send 5
finds read-before-apply fresh-read "${FUZZ_RUNS:-100}"

"$ordeal" fuzz --exec ./etcd --bug etcd.repeated-read-index --runs 1000 --found repeated --fail-fast \
	--shrink-budget 1 | grep etcd/read-confirmation/read-unconfirmed

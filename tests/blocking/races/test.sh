#!/bin/sh
# Tests that a default search finds a race in rarely run code that uses gRPC. With the race `none`,
# it must find nothing.
#
#     [TEST_SEED=N] tests/blocking/races/test.sh ORDEAL RACE DIRECTORY OVERLAY_COMMAND...
set -eux
ordeal=$(realpath "$1") directory=$3
export RACE="$2" ORDEAL_EXEC_TIMEOUT=300
shift 3
rm -rf "$directory"
mkdir -p "$directory"
"$@" vet ./tests/blocking/races
"$@" build -o "$directory/node" -buildvcs=false ./tests/blocking/races
cd "$directory"

search() { "$ordeal" fuzz --exec ./node --seed "${TEST_SEED:-1}0000" --jobs 1 --shrink-budget 1 "$@"; }

if [ "$RACE" = none ]; then
	search --runs 500
else
	search --runs 2000 --fail-fast >output.txt && status=0 || status=$?
	cat output.txt
	[ "$status" = 1 ]
	grep -qE 'races/(election-safety|state-machine-safety|linearizability)/' output.txt
fi

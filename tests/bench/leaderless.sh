#!/bin/sh
# Fuzzes two leaderless protocols, and Raft for comparison. Fails on a finding or an inconclusive
# run, or below half of Raft's speed: in runs per CPU second for the example of
# sim/docs/plugin-api.md, and in events per CPU second for `epaxos`.
# Usage: leaderless.sh ORDEAL FILE.tsv [TEXT]. It appends to the file. TEXT selects benchmarks.
set -eu

ordeal=$(realpath "$1")
table=$(realpath "$2")
selection=${3-}
root=$PWD
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
cd "$folder"

# rate UNIT RUNS OPTION...: prints the runs or events per CPU second of a search, which must exit
# with status 0.
rate() (
	unit=$1 count=$2
	shift 2
	"$ordeal" fuzz "$@" --runs "$count" --seed 1 --jobs 1 >log.txt 2>&1 || {
		cat log.txt >&2
		exit 1
	}
	times >times.txt
	[ "$unit" = runs ] || count=$(sed -n 's/.* \([0-9]*\) events: no findings$/\1/p' log.txt)
	awk -F '[ms ]+' -v count="$count" 'NR == 2 { print count / (60 * ($1 + $3) + $2 + $4) }' times.txt
)

report() {
	printf '%-32s %16.2f  %s\n' "$@"
	printf '%s\t%.2f\t%s\n' "$@" >>"$table"
}

# compare NAME UNIT RUNS OPTION...
compare() {
	name=$1
	shift
	own=$(rate "$@")
	raft=$(rate "$1" "$2" --protocol raft)
	ratio=$(awk "BEGIN { print $own / $raft }")
	report "$name" "$own" "$1 per CPU second"
	report "$name.raft" "$raft" "$1 per CPU second"
	report "$name.ratio" "$ratio" "of Raft's rate"
	awk "BEGIN { exit $ratio < 0.5 }" || {
		echo "$name: BELOW THE LIMIT of 0.5"
		exit 1
	}
}

wanted() {
	case $1 in *"$selection"*) ;; *) return 1 ;; esac
}

if wanted leaderless; then
	cc -O2 -shared -fPIC -I"$root" -o caspaxos.so "$root/tests/plugin/outside/caspaxos.c"
	compare leaderless runs 5000 --plugin ./caspaxos.so
fi
if wanted fuzz_epaxos; then
	compare fuzz_epaxos events 20000 --protocol epaxos
fi

#!/bin/bash
# The figures of searches, for `make bench`: the command itself measures them. An argument names a
# part, as it does for bench.c. RUNS=1000000 is the long form of search.swarm.
set -euo pipefail
cd "$(dirname "$0")/.."
ordeal=${ORDEAL:-$PWD/build/ordeal} zoo=$PWD/scenarios/zoo only=${1:-}
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT

# Nobody is convicted where no bug is on; and a merge objects where a run is not what it was.
swarm() {
	"$ordeal" fuzz --runs "${RUNS:-10000}" --db "$place/all.db" --found out/found | grep -v '^  checks'
	"$ordeal" fuzz --runs 10000 --db "$place/again.db" --found out/found >/dev/null
	"$ordeal" merge "$place/all.db" "$place/again.db" >/dev/null
	echo "nothing is violated or unknown; 10000 runs are the same again"
}

# Within 100 million events: a minute of one core, in drawn worlds.
convicted() {
	{ "$ordeal" zoo "$zoo" --streams 1 --budget 1000000,100000000 "$@" || [ $? = 1 ]; } | awk '
		$7 == "of" && $4 != "nobody" { bugs++; found += $6; if (!$6) print "at large:", $2 }
		END { print found, "of", bugs, "bugs are convicted" }'
}
zoo() { convicted; }
worlds() { convicted --worlds; }

guided() {
	"$ordeal" zoo "$zoo" --worlds --strategy guided --compare --streams 40 --budget 100000,500000
}

# The search has no end, so each kill finds it at work. A last one says how far it has come.
killed() {
	local fuzz=("$ordeal" fuzz --protocol synod --jobs 1 --found out/found) runs
	local resumed=("${fuzz[@]}" --db "$place/killed.db" --resume)

	for _ in $(seq 200); do
		"${resumed[@]}" --for 1h &
		sleep "$((RANDOM % 1500))e-3"
		kill -9 $!
		wait $! || [ $? = 137 ]
	done 2>/dev/null
	"${resumed[@]}" --for 1s >"$place/killed.txt"
	read -r runs _ <"$place/killed.txt"
	"${fuzz[@]}" --runs "$runs" | diff - "$place/killed.txt"
	echo "killed 200 times in $runs runs: the totals of one that was left alone"
}

for part in swarm zoo worlds guided killed; do
	if [[ search.$part == *"$only"* ]]; then
		echo "== search.$part"
		$part
	fi
done

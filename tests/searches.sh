#!/bin/bash
# The long searches of `make soak`.
#
#     tests/searches.sh ORDEAL swarm|loaded|zoo|worlds|mixed|killed
#
# RUNS is the number of runs of `swarm`, by default 10,000; `loaded` has half as many. For both,
# TEST_SEED selects other runs, and with KEEP=FOLDER they continue after an interruption.
# ZOO_FOLDER replaces scenarios/zoo.
set -euo pipefail
ordeal=$1 zoo=${ZOO_FOLDER:-scenarios/zoo}
seed=$(((${TEST_SEED:-1} - 1) * 1000003 + 1))
folder=${KEEP:-$(mktemp -d)}
mkdir -p "$folder"
[ "${KEEP:-}" ] || trap 'rm -rf "$folder"' EXIT

# expect_no_finding NAME PERCENT_OF_RUNS OPTION...: fuzzes the correct protocols, and repeats the
# first runs. The merge fails if a repeated run differs.
expect_no_finding() {
	local fuzz=("$ordeal" fuzz "${@:3}" --seed "$seed" --found out/found --resume) database=$folder/$1
	local runs=$((${RUNS:-10000} * $2 / 100))
	local repeated=$((runs < 100 * $2 ? runs : 100 * $2))

	"${fuzz[@]}" --runs $runs --db "$database.db"
	"${fuzz[@]}" --runs $repeated --db "$database-again.db" >/dev/null
	"$ordeal" merge "$database.db" "$database-again.db" >/dev/null
	echo "$1: no violation and no inconclusive run; $repeated repeated runs were identical"
}

# expect_detections PERCENT OPTION...: searches for each planted bug for at most 100 million events,
# and fails unless this percentage is detected. The checker of a control is "(control)".
expect_detections() {
	"$ordeal" zoo "$zoo" --streams 1 --budget 1000000,100000000 --csv "$folder/zoo.csv" "${@:2}" \
		>"$folder/zoo.txt" || { cat "$folder/zoo.txt" && return 1; }
	awk -F , -v percent="$1" '
		NR > 1 && $3 != "(control)" { bugs++; found += $5; if (!$5) print "not detected:", $1 }
		END {
			printf "%d of %d bugs detected; accepted: at least %d%%\n", found, bugs, percent
			exit !bugs || 100 * found < percent * bugs
		}' "$folder/zoo.csv"
}

# Fails if the default strategy needs over 1.5 times the events of a random search.
compare_strategies() {
	"$ordeal" zoo "$zoo" --worlds --strategy mixed --compare --streams 40 --budget 100000,500000 |
		awk '{ print } /^random search needs / { ratio = $4 } END { exit 1.5 * ratio < 1 }'
}

# Kills an endless search many times. Its totals must equal those of an uninterrupted one.
kill_and_resume() {
	local fuzz=("$ordeal" fuzz --protocol synod --jobs 1 --found out/found --json) runs
	local resumed=("${fuzz[@]}" --db "$folder/killed.db" --resume)

	for _ in $(seq 200); do
		"${resumed[@]}" --for 1h &
		sleep "$((RANDOM % 1500))e-3"
		kill -9 $!
		wait $! || [ $? = 137 ]
	done 2>/dev/null
	"${resumed[@]}" --for 1s >"$folder/killed.json"
	runs=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["runs"])' <"$folder/killed.json")
	"${fuzz[@]}" --runs "$runs" | diff - "$folder/killed.json"
	echo "killed 200 times in $runs runs: the totals equal those of an uninterrupted search"
}

case $2 in
swarm) expect_no_finding swarm 100 ;;
loaded)
	expect_no_finding loaded 50 --set workload.arrival=poisson --set workload.rate=100/s \
		--set workload.operations=0 --set run.duration=10s
	;;
zoo) expect_detections 100 ;;
worlds) expect_detections 98 --worlds ;;
mixed) compare_strategies ;;
killed) kill_and_resume ;;
*) echo "$0: there is no search '$2'" >&2 && exit 2 ;;
esac

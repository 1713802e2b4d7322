#!/bin/sh
# Measures the runs and the CPU time in which default fuzzing finds a race of
# tests/supervisor/races. Fails if the search ends without its finding. The number of runs repeats
# with one build and one set of compilers; any other program or sampler makes it a new random sample.
# Usage: races.sh ORDEAL FILE.tsv NAME. It appends to the file.
# shellcheck source=tests/bench/common.sh
. tests/bench/common.sh

# Succeeds whatever the search finds.
fuzz_race() {
	"$ordeal" fuzz race.yaml --runs "$1" --jobs 1 --fail-fast --shrink-budget 1 || true
}

# search RUNS FINDING KEYS
search() {
	source=$root/tests/supervisor/races/${name#races.}
	if [ -f "$source.go" ]; then
		go build -trimpath -ldflags=-s -o program "$source.go" "${source%/*}/node.go"
	else
		cc -O2 -s -pthread -o program "$source.c"
	fi
	printf 'scenario: 1\nname: race\n%s\n' "$3" >race.yaml
	seconds=$(cpu_seconds fuzz_race "$1")
	grep -Eq "violated .*($2)" log.txt || {
		cat log.txt
		echo "$name: NOT FOUND in $1 runs"
		exit 1
	}
	report "$name" "$seconds" 'CPU seconds'
	report "$name.runs" "$(sed -n 's/^found in run \([0-9]*\):.*/\1/p' log.txt | head -n 1)" runs
}

node='maelstrom: {command: ./program, workload: lin-kv, faults:'
server="cluster: {nodes: 1}
server: {command: ./program, ports: {client: 8080}, timeout: 200ms, survives: {restart: false},
  client: {type: http, read: {path: '/{{key}}'}, write: {path: '/{{key}}', body: '{{value}}'}}}"

case ${name#races.} in
lost_wakeup) search 300 'request-dropped|never-succeeds' "$node []}" ;;
unlocked_index | apply_order) search 300 not-linearizable "$node []}" ;;
stale_term) search 600 'not-linearizable|protocol-crashed' "$node [partition]}" ;;
overtaken | relock) search 300 protocol-crashed "$server" ;;
late_wait) search 300 request-held "$server" ;;
lost_response) search 300 request-dropped "$server" ;;
*) unknown_name ;;
esac

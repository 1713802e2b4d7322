#!/bin/sh
# Measures the runs and the CPU time in which default fuzzing finds each race of
# tests/supervisor/races. Fails if a search ends without its finding. The number of runs repeats
# with one build and one set of compilers; any other program or sampler makes it a new random draw.
# Usage: races.sh ORDEAL FILE.tsv [TEXT]. It appends to the file. TEXT selects benchmarks.
set -eu

ordeal=$(realpath "$1")
table=$(realpath "$2")
selection=${3-}
sources=$PWD/tests/supervisor/races
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
cd "$folder"

report() {
	printf '%-32s %16.2f  %s\n' "$@"
	printf '%s\t%.2f\t%s\n' "$@" >>"$table"
}

# search SOURCE RUNS FINDING KEYS
search() {
	name=races.${1%.*}
	case $name in *"$selection"*) ;; *) return ;; esac
	case $1 in
	*.go) go build -trimpath -ldflags=-s -o program "$sources/$1" "$sources/node.go" ;;
	*) cc -O2 -s -pthread -o program "$sources/$1" ;;
	esac
	printf 'scenario: 1\nname: race\n%s\n' "$4" >race.yaml
	(
		"$ordeal" fuzz race.yaml --runs "$2" --jobs 1 --fail-fast --shrink-budget 1 \
			--found "$name" >log.txt 2>&1 || true
		times >times.txt
	)
	grep -Eq "violated .*($3)" log.txt || {
		cat log.txt
		echo "$name: NOT FOUND in $2 runs"
		exit 1
	}
	seconds=$(awk -F '[ms ]+' 'NR == 2 { print 60 * ($1 + $3) + $2 + $4 }' times.txt)
	report "$name" "$seconds" 'CPU seconds'
	report "$name.runs" "$(sed -n 's/^found in run \([0-9]*\):.*/\1/p' log.txt | head -n 1)" runs
}

node='maelstrom: {command: ./program, workload: lin-kv, faults:'
server="cluster: {nodes: 1}
server: {command: ./program, ports: {client: 8080}, timeout: 200ms, survives: {restart: false},
  client: {type: http, read: {path: '/{{key}}'}, write: {path: '/{{key}}', body: '{{value}}'}}}"

search lost_wakeup.c 300 'request-dropped|never-succeeds' "$node []}"
search unlocked_index.c 300 not-linearizable "$node []}"
search apply_order.go 300 not-linearizable "$node []}"
search stale_term.go 600 'not-linearizable|protocol-crashed' "$node [partition]}"
search overtaken.c 300 protocol-crashed "$server"
search relock.c 300 protocol-crashed "$server"
search late_wait.c 300 request-held "$server"
search lost_response.c 300 request-dropped "$server"

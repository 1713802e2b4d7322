#!/bin/sh
# Shows that a change of structure leaves behaviour unchanged; see tests/writing.md.
#
#     tests/compare_builds.sh BEFORE AFTER [runs] [samples] [searches] [servers] [wire] [histories] [speed]
#
# BEFORE and AFTER are two `ordeal` commands. The default is every part. Run this in the top folder
# of the tree. The outputs of each command stay in build/compare, and are reused while the command
# and the inputs are unchanged. The exit status is 1 if the outputs differ.
set -eu
export LC_ALL=C

[ $# -ge 2 ] || { echo "usage: $0 BEFORE AFTER [PART...]" >&2 && exit 2; }
before=$(realpath "$1") after=$(realpath "$2")
shift 2
parts='runs samples searches servers wire histories speed'
# shellcheck disable=SC2086 # The variable holds several words.
[ $# != 0 ] || set -- $parts
work=build/compare
scratch=$work/scratch

# keep NAME ARGUMENT...: runs the command, and stores its exit status and its deterministic files.
keep() {
	folder=$record/$1
	shift
	rm -rf "$scratch"
	mkdir -p "$folder" "$scratch"
	status=0
	"$ordeal" "$@" >"$work/log.txt" 2>&1 || status=$?
	echo "$status" >"$folder/status"
	[ "$status" != 2 ] || { cat "$work/log.txt" >&2 && exit 2; }
	(cd "$scratch" && find . -type f \( -name runs.csv -o -name history.jsonl -o -name trace.txt \
		-o -name 'node-*.jsonl' -o -name scenario.yaml \) -exec sha256sum {} + | sort -k 2) \
		>"$folder/digests"
	find "$scratch" -name runs.csv -exec cp {} "$folder" \;
}

# scenarios SEEDS FILE...: runs.csv has the verdict, fingerprint and metrics of each seed.
scenarios() {
	seeds=$1
	shift
	for file; do
		keep "${file%.yaml}" run "$file" --seeds "$seeds" --jobs 1 --no-plots --out "$scratch"
	done
}

runs() {
	# shellcheck disable=SC2046 # The names have no spaces.
	scenarios 1..3 $(find scenarios -name '*.yaml' |
		grep -vE '^scenarios/(bugs|servers|external|foreign)/')
}

# The sampled configurations, with and without a fixed key. The event limit keeps the runs cheap.
samples() {
	for protocol in raft multipaxos twopc; do
		for key in name=free workload.rate=20/s run.duration=15s network.default.latency=20ms; do
			rm -rf "$scratch"
			search fuzz --protocol $protocol --set $key --set run.max_events=1 --runs 2000 --worlds \
				--found "$scratch" | sed "s|$ordeal|ordeal|" >"$record/$protocol-${key%=*}.txt"
		done
	done
}

# search ARGUMENT...: prints the command's report and exit status.
search() {
	echo "\$ ordeal $*"
	"$ordeal" "$@" --jobs 1 2>&1 || echo "exit status $?"
}

# Prints the results of each search command for the scenario in the current folder.
search_all() {
	search run s.yaml --no-plots --quiet
	search fuzz s.yaml --runs 6 --shrink-budget 300 --json
	search shrink s.yaml --shrink-budget 300
	search sweep s.yaml --vary network.default.latency=1ms,2ms --seeds 1..2 --no-plots
	search zoo s.yaml --streams 2
	find . -name runs.csv -o -path './found/*.yaml' | sort | xargs -r tail -v -n +1
}

searches() {
	prepare=$PWD/tests/search/programs/prepare.sh
	for system in builtin-correct builtin-violated plugin-correct plugin-crashes plugin-freed \
		plugin-overflow node-correct node-exit node-random server-none server-exits \
		intrusive-checksum intrusive-disarm intrusive-random; do
		rm -rf "$scratch"
		mkdir -p "$scratch"
		(cd "$scratch" && "$prepare" "${system%-*}" "${system#*-}" && search_all) >"$work/log.txt"
		# Of a random program, only the statuses and the finding IDs are reproducible.
		case $system in
		*-random) grep -E '^(\$|exit status)|"finding":' "$work/log.txt" ;;
		*) sed "s|$ordeal|ordeal|" "$work/log.txt" ;;
		esac >"$record/$system.txt"
	done
}

servers() {
	scenarios 1..1 scenarios/external/*.yaml scenarios/foreign/*.yaml \
		scenarios/servers/etcd.yaml scenarios/servers/redis-lost-write.yaml
}

# maelstrom WORKLOAD PROGRAM ARGUMENT...
maelstrom() {
	workload=$1 program=$2
	shift 2
	keep "$workload/$(echo "$*" | tr ' ' -)" maelstrom test -w "$workload" --bin "$work/$program" \
		--node-count 3 --concurrency 2n --time-limit 8 --rate 20 --nemesis partition \
		--nemesis-interval 2 --log-net-send --jobs 1 --no-plots --out "$scratch" -- "$@"
}

wire() {
	for program in store workloads; do
		cc -o "$work/$program" "tests/maelstrom/programs/$program.c" -ljansson
	done
	for workload in lin-kv txn-list-append txn-rw-register; do
		maelstrom "$workload" store primary
		maelstrom "$workload" store local
	done
	for workload in echo unique-ids broadcast g-set g-counter pn-counter kafka; do
		maelstrom "$workload" workloads "$workload"
		maelstrom "$workload" workloads "$workload" broken
	done
	rm -rf "$work/template"
	"$ordeal" init "$work/template" --server >/dev/null
	# The server sees this link and the times of its files.
	rm "$work/template/ordeal"
	touch -t 202601010000 "$work/template" "$work"/template/*
	keep template run "$work/template/scenario.yaml" --seed 1 --trace --no-plots --out "$scratch"
}

histories() {
	find tests/data/histories tests/compat/samples -type f | sort | while read -r file; do
		echo "$file"
		"$ordeal" check --json "$file" 2>&1 || echo "exit status $?"
	done >"$record/check.txt"
}

speed() {
	VALUES=/dev/null tests/bench/instructions.sh check "$ordeal" "$record/counts" >/dev/null
}

# Prints the files and folders that the part $1 reads.
inputs() {
	case $1 in
	runs | samples | servers) echo scenarios ;;
	searches) echo tests/search/programs tests/external/server.sh tests/selftest/programs/flaw.h \
		tests/selftest/programs/stalling_server.c tests/supervisor/servers/intrusive.c ;;
	wire) echo tests/maelstrom/programs ;;
	histories) echo tests/data/histories tests/compat/samples ;;
	speed) echo scenarios tests/bench/instructions.sh tests/bench/instructions.tsv ;;
	*) echo "unknown part '$1'; accepted: $parts" >&2 && exit 2 ;;
	esac
}

# Prints the folder with the outputs of the command $1 for the part $2.
outputs() {
	ordeal=$1
	paths=$(inputs "$2")
	# shellcheck disable=SC2086 # The variable holds several words.
	record=$work/$2-$({ cat "$ordeal" "$0" &&
		find $paths -type f ! -name '*.md' -exec sha256sum {} + | sort; } | sha256sum | cut -c 1-12)
	if [ ! -e "$record/complete" ]; then
		rm -rf "$record"
		mkdir -p "$record"
		case $2 in
		runs) runs ;;
		samples) samples ;;
		searches) searches ;;
		servers) servers ;;
		wire) wire ;;
		histories) histories ;;
		speed) speed ;;
		esac >&2
		touch "$record/complete"
	fi
	echo "$record"
}

differs=0
for part; do
	old=$(outputs "$before" "$part")
	new=$(outputs "$after" "$part")
	if [ "$part" = speed ]; then
		paste "$old/counts" "$new/counts" |
			awk '{ print $1, $2, $5; slower += $5 > 1.02 * $2 } END { exit slower > 0 }'
	else
		diff -r "$old" "$new"
	fi && echo "$part: same" || differs=1
done
exit $differs

#!/bin/sh
# Compares the speed of a search or a run with that of fuzzing the built-in Raft. Fails on a finding
# or an inconclusive run, or if a search has less than half of Raft's speed.
# Usage: against_raft.sh ORDEAL FILE.tsv NAME. It appends to the file.
# shellcheck source=tests/bench/common.sh
. tests/bench/common.sh

# compare UNIT RUNS OPTION...: reports the median ratio of three pairs of searches.
compare() {
	for seed in 1 $((1 + $2)) $((1 + 2 * $2)); do
		own=$(fuzz_rate "$@" --seed "$seed")
		raft=$(fuzz_rate "$1" "$2" --protocol raft --seed "$seed")
		echo "$(calculate "$own / $raft") $own $raft"
	done >pairs.txt
	median_line pairs.txt >median.txt
	read -r ratio own raft <median.txt
	report "$name" "$own" "$1 per CPU second"
	report "$name.raft" "$raft" "$1 per CPU second"
	report_at_least "$name.ratio" "$ratio" "of Raft's rate" 0.5
}

case $name in
leaderless)
	cc -O2 -shared -fPIC -I"$root" -o caspaxos.so "$root/tests/plugin/outside/caspaxos.c"
	compare runs 1000 --plugin ./caspaxos.so
	;;
fuzz_epaxos) compare events 1000 --protocol epaxos ;;
fuzz_twopc) compare events 600 --protocol twopc ;;
backlog) # A scan of the messages that wait for a sync makes this run tens of times slower.
	seconds=$(cpu_seconds "$ordeal" run "$root/tests/bench/backlog.yaml" --until 20s --no-plots \
		--verbose)
	events=$(logged_events)
	raft=$(fuzz_rate events 300 --protocol raft)
	report_at_least "$name.ratio" "$(calculate "${events:?} / $seconds / $raft")" "of Raft's rate" 0.03
	;;
fuzz_copy)
	"$ordeal" init --from raft copy >log.txt
	make -s -C copy ORDEAL="$ordeal"
	compare runs 2000 --plugin copy/protocol.so
	;;
*) unknown_name ;;
esac

#!/bin/sh
# Prints how many times slower this machine is than the reference machine, and at least 1.
# Every limit on a time or a rate is scaled by that factor.
# Usage: reference.sh ORDEAL FILE.tsv NAME. It appends the factor to the file.
#
# The reference is the command of the benchmark command.raft_n3_100wps. A slower build would relax
# all limits, so instructions.sh guards the cost of that command.
# shellcheck source=tests/bench/common.sh
. tests/bench/common.sh

# This rate defines the reference machine. If that command gets faster, raise it in proportion.
reference_rate=3950000

for seed in $(seq 11); do
	seconds=$(cpu_seconds "$ordeal" run "$root/tests/bench/scenarios/raft_n3_100wps.yaml" \
		--seed "$seed" --no-plots --verbose)
	events=$(logged_events)
	calculate "$reference_rate * $seconds / ${events:?}"
done >factors.txt
factor=$(median_line factors.txt)
factor=$(calculate "($factor > 1 ? $factor : 1)")
report "$name" "$factor" 'times slower than the reference machine' >&2
echo "$factor"

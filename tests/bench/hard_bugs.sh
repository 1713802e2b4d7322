#!/bin/sh
# Searches random configurations for the hardest bugs of the zoo. Fails if too few searches succeed,
# in all or per CPU minute.
# Usage: hard_bugs.sh ORDEAL FILE.tsv NAME. It appends to the file.
# shellcheck source=tests/bench/common.sh
. tests/bench/common.sh

count_min=64
rate_min=38 # Detections per CPU minute, on the reference machine.

set --
for bug in 05-step-down-clears-vote 36-changes-before-own-commit 52-votes-only-for-members \
	94-releases-any-holder 113-votes-during-lease blockstore-repairs-from-corrupt \
	config-lists-one-page e3pc-asks-only-one e3pc-decides-by-minority \
	multipaxos-drops-before-durable multipaxos-forgets-learned multipaxos-learns-as-leader \
	primarybackup-reads-locally primarybackup-stalls-after-removal raft-leads-unheard \
	router-reuses-request-id twopc-asks-readers twopc-checkpoint-omits-commit; do
	set -- "$@" "$root/scenarios/zoo/$bug.yaml"
done
seconds=$(cpu_seconds "$ordeal" zoo "$@" --worlds --streams 8 --budget 100000,2500000 --jobs 1 \
	--csv zoo.csv)
count=$(awk -F , 'NR > 1 { sum += $5 } END { print sum }' zoo.csv)

status=0
report_at_least "$name" "$(calculate "60 * $count / $seconds")" 'detections per CPU minute' \
	"$(calculate "$rate_min / $slowness")" || status=1
report_at_least "$name.count" "$count" "of $((8 * $#)) searches" $count_min
exit $status

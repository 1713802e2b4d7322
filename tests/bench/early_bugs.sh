#!/bin/sh
# Counts the hard bugs that the guards of steps detect within 100 runs, in at least three of five
# searches of random configurations.
# Usage: early_bugs.sh ORDEAL FILE.tsv NAME. It appends to the file.
# shellcheck source=tests/bench/common.sh
. tests/bench/common.sh

"$ordeal" zoo zoo/05-step-down-clears-vote zoo/36-changes-before-own-commit \
	zoo/113-votes-during-lease zoo/e3pc-asks-only-one zoo/e3pc-decides-by-minority \
	zoo/multipaxos-drops-before-durable \
	--worlds --streams 5 --budget 100 --jobs 1 --csv zoo.csv >log.txt

awk -F , 'NR > 1 { print $1 ": detected by " $5 " of 5 searches" }' zoo.csv
report_at_least "$name" "$(awk -F , 'NR > 1 && $5 >= 3' zoo.csv | wc -l)" bugs 5

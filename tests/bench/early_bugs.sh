#!/bin/sh
# Fails unless the guards of steps detect five of these hard bugs within 100 runs, in at least three
# of five searches of random configurations.
# Usage: early_bugs.sh ORDEAL FILE.tsv [TEXT]. It appends to the file. TEXT selects benchmarks.
set -eu

name=hard_bugs.early
case $name in *"${3-}"*) ;; *) exit ;; esac
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT

"$1" zoo zoo/05-step-down-clears-vote zoo/36-changes-before-own-commit zoo/113-votes-during-lease \
	zoo/e3pc-asks-only-one zoo/e3pc-decides-by-minority zoo/multipaxos-drops-before-durable \
	--worlds --streams 5 --budget 100 --jobs 1 --csv "$folder/zoo.csv" >"$folder/log.txt"

awk -F , -v name=$name -v table="$2" '
NR > 1 && $5 >= 3 { early++ }
NR > 1 && $5 < 3 { print name ": only " $5 " of 5 searches detect " $1 }
END {
	printf "%-32s %16.2f  bugs\n", name, early
	printf "%s\t%.2f\tbugs\n", name, early >>table
	if (early < 5)
		print name ": BELOW THE LIMIT of 5"
	exit early < 5
}' "$folder/zoo.csv"

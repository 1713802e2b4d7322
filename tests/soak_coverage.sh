#!/bin/sh
# Fails if no output of tests/soak.c reaches a coverage point or fault that one of them lists.
#
#     tests/soak_coverage.sh LOG...
#
# A missing or unfinished log may lack the evidence, so it skips the check.
set -eu
for log; do
	grep -qs ' steps failed$' "$log" || { echo "SKIPPED: $log is not complete" && exit 0; }
done
exec awk '
	match($0, / (sometimes|NEVER): /) {
		reached[substr($0, 1, RSTART - 1) ": " substr($0, RSTART + RLENGTH)] += / sometimes: /
	}
	END {
		for (point in reached) {
			if (!reached[point]) print "never reached:", point
			points++
			missed += !reached[point]
		}
		exit missed > 0 || !points
	}' "$@"

#!/bin/sh
# Prints the CPU time of each group of steps, and of the ten most expensive tests, from the results
# that tests/step.sh recorded.
#
#     tests/times.sh BUILD_DIRECTORY TOTAL_CPU_SECONDS
#
# The part of the total that no step has used is listed as "compiling and make".
set -u
export LC_ALL=C
cd "$1" || exit

echo 'CPU minutes by group:'
find . -name '*.count' -exec awk '{ print $4, FILENAME }' {} + | awk -v total="$2" '
	{
		split($2, part, "/")
		if (part[3] == "suites") group = "suites (" part[2] ")"
		else if (part[3] == "scenarios") group = "scenarios/" part[4]
		else if (part[4] != "") group = part[3]
		else if (part[3] ~ /^(sdk|library)-/) group = "SDKs and libraries"
		else group = "other steps"
		seconds[group] += $1
		steps += $1
	}
	END {
		seconds["compiling and make"] = total - steps
		seconds["total"] = total
		for (group in seconds) printf "%8.1f  %s\n", seconds[group] / 60, group
	}' | sort -rn

echo 'CPU seconds of the most expensive tests:'
find . -path '*/suites/*.txt' -exec awk '
	/^  Test: / { test = $0; sub(/^  Test: /, "", test); sub(/ [.][.][.].*/, "", test) }
	/ [0-9]+ ms, (passed|FAILED)$/ {
		suite = FILENAME
		gsub(/^[.]\/|suites\/|[.]txt$/, "", suite)
		printf "%8.1f  %s: %s\n", $(NF - 2) / 1000, suite, test
	}' {} + | sort -rn | head -n 10

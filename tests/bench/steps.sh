#!/bin/sh
# Fails unless each NAME of a benchmark starts with exactly one line of the list of steps.
#
#     tests/bench/steps.sh LIST NAME...
set -eu
list=$1
shift
exec awk -v names="$*" '
	/^[a-z]/ { steps[$1] }
	END {
		for (i = split(names, name); i > 0; i--) {
			count = 0
			for (step in steps) count += index(name[i], step) == 1
			if (count != 1) printf "%s: %d steps select %s\n", FILENAME, count, name[i]
			failed += count != 1
		}
		exit failed > 0
	}' "$list"

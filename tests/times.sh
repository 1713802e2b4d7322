#!/bin/sh
# Runs a command whose steps use tests/step.sh. Then prints its time and its ten most expensive steps.
#
#     tests/times.sh NAME FOLDER_OF_LOGS COMMAND...
#
# The exit status is that of the command.
set -u
name=$1 folder=$2
shift 2
start=$(mktemp) || exit
trap 'rm -f "$start"' EXIT
trap 'exit 130' INT TERM HUP

began=$(date +%s)
"$@"
status=$?
seconds=$(($(date +%s) - began))

export LC_ALL=C
[ ! -t 1 ] || printf '\033[K'
steps=$(cd "$folder" 2>/dev/null &&
	find . -name '*.count' -newer "$start" -exec awk '{ print $4, FILENAME }' {} + | sort -rn)
# The second line of `times` has the user and system time of all children.
times >"$start"
echo "$steps" | awk -v name="$name" -v seconds=$seconds \
	-v total="$(awk -F '[ms ]+' 'NR == 2 { print 60 * ($1 + $3) + $2 + $4 }' "$start")" '
	NF {
		in_steps += $1
		gsub(/^[.]\/(steps\/)?|suites\/|[.]txt[.]count$/, "", $2)
		if (NR == 1) print "CPU seconds of the most expensive steps:"
		if (NR <= 10) printf "%8.1f  %s\n", $1, $2
	}
	END {
		printf "%s took %d min %d s, and %d CPU seconds, of which %d in steps\n",
			name, seconds / 60, seconds % 60, total, in_steps
	}'
exit $status

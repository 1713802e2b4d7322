#!/bin/sh
# Checks or records the table of the steps of `make bench`.
#
#     costs.sh check TABLE [NAME...]
#     costs.sh update TABLE FOLDER_OF_LOGS SLOWNESS
#
# "check" fails if the steps cost more than the budget, or if a NAME does not start with the name of
# exactly one step. "update" records each step that has passed. SLOWNESS is the result of
# reference.sh for that run.
set -eu
export LC_ALL=C

# The table and the budget are in CPU seconds of a machine with this result of reference.sh. Of its
# 45 minutes, the budget leaves five for building.
table_slowness=2.5
budget=2400

case ${1-}:$# in
check:1) ;;
check:*)
	table=$2
	shift 2
	exec awk -v budget=$budget -v names="$*" '
		/^[a-z]/ { cost[$1] = $2; sum += $2 }
		END {
			for (i = split(names, name); i > 0; i--) {
				steps = 0
				for (step in cost) steps += index(name[i], step) == 1
				if (steps != 1) printf "%s: %d steps select %s\n", FILENAME, steps, name[i]
				failed += steps != 1
			}
			printf "the steps cost %d CPU seconds, %s of %d\n", sum,
				(sum > budget ? "ABOVE THE BUDGET" : "within the budget"), budget
			exit failed || sum > budget
		}' "$table"
	;;
update:4)
	awk -v OFS='\t' -v logs="$3" -v scale="$(awk "BEGIN { print $table_slowness / $4 }")" '
		/^[a-z]/ && (getline counts <(logs "/" $1 ".txt.count")) > 0 {
			split(counts, count)
			if (count[1] > 0 && count[2] == 0) {
				$2 = int(count[4] * scale) + 1
				$3 = "measured"
			}
		}
		{ print }' "$2" >"$2.new"
	exec mv "$2.new" "$2"
	;;
esac
echo "usage: $0 check TABLE [NAME...], or $0 update TABLE FOLDER_OF_LOGS SLOWNESS" >&2
exit 2

#!/bin/sh
# Compares the CPU seconds of the suites' latest run with a table of costs, or records them in it.
#
#     tests/bench/suites.sh check|update quick|full TABLE FOLDER_OF_LOGS
#
# "check" first scales the table to this machine, by the median ratio of its suites. The exit status
# is 1 if a suite costs over a second more than twice its value, or if all together cost a quarter
# more. A suite without a row has the value 0.
set -eu
export LC_ALL=C

case $#:${1-}:${2-} in
4:check:quick | 4:update:quick) column=2 ;;
4:check:full | 4:update:full) column=3 ;;
*) echo "usage: $0 check|update quick|full TABLE FOLDER_OF_LOGS" >&2 && exit 2 ;;
esac
table=$3

# Each line has a suite, its two recorded costs and its measured cost.
rows=$(awk 'NR == FNR { quick[$1] = $2; full[$1] = $3; next }
	{
		suite = FILENAME
		gsub(/.*\/|[.]txt[.]count$/, "", suite)
		print suite, quick[suite] + 0, full[suite] + 0, $4
	}' "$table" "$4"/*.txt.count)

if [ "$1" = update ]; then
	{
		grep '^#' "$table"
		echo "$rows" | awk -v OFS='\t' -v c="$column" '{ $c = $4; print $1, $2, $3 }'
	} >"$table.new"
	mv "$table.new" "$table"
	exit
fi

scale=$(echo "$rows" | awk -v c="$column" '$c >= 1 { print $4 / $c }' | sort -n |
	awk '{ ratio[NR] = $1 } END { print NR ? ratio[int((NR + 1) / 2)] : 1 }')
echo "$rows" | awk -v c="$column" -v scale="$scale" -v level="$2" '
	function guard(name, seconds, limit) {
		if (seconds <= limit) return
		printf "suites.%s: %.1f s is ABOVE THE LIMIT of %.1f s\n", name, seconds, limit
		failed = 1
	}
	{ recorded += $c; measured += $4; guard($1, $4, scale * (2 * $c + 1)) }
	END {
		printf "%-32s %16.2f  CPU seconds\n", "suites." level, measured
		guard(level, measured, scale * 1.25 * recorded)
		exit failed
	}'

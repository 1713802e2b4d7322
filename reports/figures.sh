#!/bin/sh
# Runs the sweeps in scenarios/papers/, and prints their results beside the published values.
# Usage: reports/figures.sh ORDEAL OUTDIR [SCENARIO [SWEEP OPTION...]]
# The exit status is 1 if a required comparison of scenarios/papers/published.csv fails.
set -eu

if [ $# -lt 2 ]; then
	echo "usage: $0 ORDEAL OUTDIR [SCENARIO [SWEEP OPTION...]]" >&2
	exit 2
fi
ordeal=$1
out=$2
shift 2
reports=$(dirname "$0")
papers=$reports/../scenarios/papers
names=$(sed 1d "$papers/published.csv" | cut -d, -f1 | uniq)
if [ $# -gt 0 ]; then
	names=$1
	shift
fi
mkdir -p "$out"

# samples TABLE POINT METRIC: prints the metric of each run at a point, and 1 if it is censored.
samples() {
	awk -F, -v point="$2" -v metric="$3" '
		NR == 1 {
			for (i = 1; i <= NF; i++)
				column[$i] = i
			flag = metric
			flag = sub(/_(ns|terms)$/, "_censored", flag) && flag in column ? column[flag] : 0
			next
		}
		{
			key = $1
			for (i = 2; i < column["seed"]; i++)
				key = key " / " $i
			if (key != point)
				next
			gsub(/"[^"]*"/, "") # Quoted fields have commas.
			print $column[metric], flag ? $flag : 0
		}' "$1" | LC_ALL=C sort -n
}

status=0
for name in $names; do
	if ! "$ordeal" sweep "$papers/$name.yaml" --dir "$out/$name" "$@" >"$out/log" 2>&1; then
		cat "$out/log" >&2
		exit 2
	fi
	printf '\n%s: plots and sweep.csv in %s\n\n' "$name" "$out/$name"
	echo "| point           | value           | published | Ordeal (95% interval)  | agreement |"
	echo "|-----------------|-----------------|----------:|------------------------|-----------|"
	while IFS=, read -r scenario point metric statistic published required; do
		[ "$scenario" = "$name" ] || continue
		values=$(samples "$out/$name/sweep.csv" "$point" "$metric")
		# Sweep options may have selected other points.
		[ -n "$values" ] || [ $# -eq 0 ] || continue
		if ! printf %s "$values" | LC_ALL=C awk -f "$reports/published.awk" -v point="$point" \
			-v metric="$metric" -v statistic="$statistic" -v published="$published" \
			-v required="$required"; then
			echo "figures: $name: the required comparison at $point failed" >&2
			status=1
		fi
	done <"$papers/published.csv"
done
exit $status

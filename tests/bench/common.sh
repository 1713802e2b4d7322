# shellcheck shell=sh
# Shared parts of the benchmark scripts, whose arguments are ORDEAL FILE.tsv NAME. Sourcing this file
# enters a temporary folder. BENCH_SLOWNESS is the result of reference.sh, and 1 by default.
set -eu
export LC_ALL=C

# shellcheck disable=SC2034 # The scripts use these variables.
ordeal=$(realpath "$1") table=$(realpath "$2") name=$3 root=$PWD slowness=${BENCH_SLOWNESS:-1}
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
cd "$folder"

calculate() {
	awk "BEGIN { print $1 }"
}

# cpu_seconds COMMAND...: prints the CPU seconds of a command, whose output goes to log.txt. If the
# command fails, it prints that output and fails too.
cpu_seconds() (
	"$@" >log.txt 2>&1 || {
		cat log.txt >&2
		exit 1
	}
	times >times.txt
	awk -F '[ms ]+' 'NR == 2 { print 60 * ($1 + $3) + $2 + $4 }' times.txt
)

# Prints the number of events of the `run --verbose` or `fuzz --verbose` in log.txt.
logged_events() {
	sed -nE 's/^  (run|simulated) .* ([0-9]+) events.*/\2/p' log.txt
}

# fuzz_rate runs|events RUNS OPTION...: prints the runs or events per CPU second of a search, which
# must pass.
fuzz_rate() (
	unit=$1 count=$2
	shift 2
	seconds=$(cpu_seconds "$ordeal" fuzz "$@" --runs "$count" --jobs 1 --verbose)
	[ "$unit" = runs ] || count=$(logged_events)
	calculate "${count:?} / $seconds"
)

# Prints the line of a file whose first number is the median.
median_line() {
	sort -n "$1" | awk '{ line[NR] = $0 } END { print line[int(NR / 2) + 1] }'
}

# report NAME VALUE UNIT
report() {
	printf '%-32s %16.2f  %s\n' "$@"
	printf '%s\t%.2f\t%s\n' "$@" >>"$table"
}

# report_at_least NAME VALUE UNIT LIMIT: fails if the value is below the limit.
report_at_least() {
	report "$1" "$2" "$3"
	awk "BEGIN { exit $2 < $4 }" || {
		echo "$1: BELOW THE LIMIT OF $4"
		return 1
	}
}

unknown_name() {
	echo "$0: there is no benchmark '$name'" >&2
	exit 2
}

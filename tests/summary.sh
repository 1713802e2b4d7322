#!/bin/sh
# Prints one line for each reason to skip, and then the totals, from the results that
# tests/step.sh recorded.
#
#     tests/summary.sh [--no-skips] [--commit TEXT] BUILD_DIRECTORY STATUS_OF_MAKE
#
# If make failed although no step did, the build failed, which counts as one failure. With
# --no-skips, each skipped test counts as a failure. BUILD_DIRECTORY/times.txt gets the CPU seconds
# of each step, longest first.
set -u
strict=0 commit=''
if [ "$1" = --no-skips ]; then
	strict=1
	shift
fi
if [ "$1" = --commit ]; then
	commit=" at commit $2"
	shift 2
fi
[ ! -t 1 ] || printf '\033[K'
find "$1" -name '*.count' -exec awk '{ print $4, FILENAME }' {} + | sed 's/[.]count$//' |
	LC_ALL=C sort -rn >"$1/times.txt"
find "$1" -name '*.count' -exec awk '$3 { print FILENAME }' {} + | while read -r count; do
	sed -n 's/^SKIPPED: //p' "${count%.count}"
done | LC_ALL=C sort | uniq -c | sed 's/^ *\([0-9]*\)/skipped \1:/'
find "$1" -name '*.count' -exec cat {} + | awk -v status="$2" -v strict=$strict -v commit="$commit" '
	{ passed += $1; failed += $2; skipped += $3; deferred += $5; excluded += $6; kept += $7 == "kept" }
	END {
		if (status && !failed) failed = 1
		if (deferred) printf "%d tests are deferred to a higher level; see tests/README.md\n", deferred
		if (excluded) printf "%d tests are not for the build with sanitizers\n", excluded
		if (kept) printf "%d steps had passed in an earlier run, and did not run again\n", kept
		if (strict && skipped) {
			printf "skipped tests count as failures: %d\n", skipped
			failed += skipped
			skipped = 0
		}
		printf "%d passed, %d failed, %d skipped%s\n", passed, failed, skipped, commit
		exit failed > 0 || !passed
	}'

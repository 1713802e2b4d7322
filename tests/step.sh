#!/bin/sh
# Runs one step of the tests, and records its result for tests/summary.sh.
#
#     tests/step.sh [--require 'GROUP...'] [--timeout SECONDS] [--rerun 'ARGUMENT...']
#                   [--inputs 'FILE...'] LOG COMMAND...
#
# The command's output goes to LOG, and is printed only if the command fails or exceeds the timeout.
# If a required group of sim/packaging/dependencies.sh is missing, the step is skipped. A log has a
# line "SKIPPED: REASON" for each skipped test.
#
# LOG.count gets one line: the numbers of passed, failed and skipped tests, the CPU seconds of the
# command and its children, and the numbers of tests that are deferred and that are not for this
# build. A step that is not a CUnit suite counts as one test. After a failure, LOG.failed holds the
# arguments of make that rerun the step, until it passes with those arguments. An interrupted step
# has no result, unless its log already has a line that ends with "FAILED".
#
# If STEP_PROGRESS names a file, its first line is the number of steps, or empty if that is unknown.
# Each step appends a line.
#
# STEP_RESUME, if it is not empty, is a key for the inputs that all steps share. The step adds its
# command, its level, the tests that FULL_LOG selects, and the contents of its own inputs. If it passes
# without a skipped test, it stores that key and the counts in LOG.passed. With the same key, it does
# not run again, and the line of LOG.count ends with "kept". It stores nothing if an input is newer
# than STEP_PROGRESS.start, because the build may precede that edit.
set -u
groups='' limit=0 rerun='' inputs=''
while :; do
	case $1 in
	--require) groups=$2 ;;
	--timeout) limit=$2 ;;
	--rerun) rerun=$2 ;;
	--inputs) inputs=$2 ;;
	*) break ;;
	esac
	shift 2
done
log=$1
shift
mkdir -p "${log%/*}"
progress=${STEP_PROGRESS-} key=${STEP_RESUME-}
unset MAKEFLAGS MAKELEVEL MFLAGS STEP_PROGRESS STEP_RESUME
# The tests start Python thousands of times. A version manager's wrapper, or compiling the SDK again,
# would each cost more than the interpreter. tests/bin links to the system's Python, if there is one.
unset PYTHONDONTWRITEBYTECODE
case $0 in /*) PATH=${0%/*}/bin:$PATH ;; *) PATH=$PWD/${0%/*}/bin:$PATH ;; esac
# A selection of tests says nothing about the whole step.
[ -z "${ONLY_TEST-}" ] || rerun='' key=''
# shellcheck disable=SC2086 # The variable holds several files.
[ -z "$key" ] || key=$({
	echo "$key $rerun $*" && cksum /dev/null $inputs
	grep -aE '^(DEFERRED|VARIES): ' "${FULL_LOG:-/dev/null}"
} | cksum)
if [ "$key" ] && [ "$(head -n 1 "$log.passed" 2>/dev/null)" = "$key" ]; then
	awk 'NR == 2 { $4 = "0.0"; print $0, "kept" }' "$log.passed" >"$log.count"
	[ -z "$progress" ] || echo "$log" >>"$progress"
	exit 0
fi
rm -f "$log.passed"
# shellcheck disable=SC2086 # The variable holds several files.
if [ "$progress" ] && [ "$inputs" ] && [ "$(find $inputs -newer "$progress.start")" ]; then
	key=''
fi

status=0
if [ "$groups" ]; then
	# shellcheck disable=SC2086 # The argument holds several groups.
	lacking=$("${0%/*}/../sim/packaging/dependencies.sh" probe $groups 2>"$log")
	status=$?
fi
if [ $status = 0 ]; then
	# timeout starts a process group, which the terminal's signals do not reach.
	stopped='' group=''
	trap 'trap "" INT TERM HUP; stopped=yes; [ -z "$group" ] || kill $group' INT TERM HUP
	timeout --kill-after 10 "$limit" "$@" >"$log" 2>&1 &
	group=$!
	[ "$stopped" ] || wait $group
	status=$?
	if [ "$stopped" ]; then
		kill -s TERM -- $group -$group 2>/dev/null
		wait
		grep -aq 'FAILED$' "$log" || exit 130
		status=130
	fi
	[ $status != 124 ] || printf '\ntimed out after %s s (STEP_TIMEOUT)\n' "$limit" >>"$log"
	if [ $status = 0 ] && grep -aq '^Suite: ' "$log" && ! grep -aq '^Run Summary' "$log"; then
		printf '\nthe suite exited before its end\n' >>"$log"
		status=1
	fi
elif [ "$lacking" ]; then
	echo "SKIPPED: needs $lacking" >"$log"
	status=0
fi

# The second line of `times` has the user and system time of all children, such as "1m2.5s 0m0.3s".
# In a pipeline, it would run in a new shell that has no children.
times >"$log.count"
seconds=$(awk -F '[ms ]+' 'NR == 2 { printf "%.1f", 60 * ($1 + $3) + $2 + $4 }' "$log.count")

# CUnit counts a test that has ended early as passed.
awk -v status="$status" -v seconds="$seconds" '
	$1 == "tests" && NF == 6 && $2 ~ /^[0-9]+$/ { passed = $4; failed = $5; suite = 1 }
	/^SKIPPED: / { skipped++ }
	/^DEFERRED: / { deferred++ }
	/^NOT FOR THIS BUILD: / { excluded++ }
	END {
		if (status && !failed) failed = 1
		if (!status && !suite) passed = 1
		passed -= skipped + excluded
		print (passed > 0 ? passed : 0), failed + 0, skipped + 0, seconds, deferred + 0, excluded + 0
	}' "$log" >"$log.count"

[ ! -t 1 ] || printf '\033[K'
if [ $status = 0 ]; then
	[ "$(cat "$log.failed" 2>/dev/null)" != "${rerun:-none}" ] || rm "$log.failed"
	if [ "$key" ] && ! grep -aq '^SKIPPED: ' "$log"; then
		echo "$key" | cat - "$log.count" >"$log.new" && mv "$log.new" "$log.passed"
	fi
	[ "$progress" ] || grep -a '^SKIPPED: ' "$log" | sort -u
else
	[ -z "$rerun" ] || echo "$rerun" >"$log.failed"
	grep -avE '^ +Test: .*passed$|^(DEFERRED|VARIES): ' "$log"
	echo "FAILED: $log${rerun:+ (make $rerun)}"
fi

# A terminal shows the latest step in one line. Other output gets a line after every 20 steps.
if [ "$progress" ]; then
	echo "$log" >>"$progress"
	read -r total <"$progress"
	number=$(($(grep -nxF -m 1 "$log" "$progress" | cut -d : -f 1) - 1))
	if [ -t 1 ]; then
		printf 'step %d%s: %.60s\r' $number "${total:+ of $total}" "${rerun%% *}"
	elif [ $((number % 20)) = 0 ]; then
		echo "step $number${total:+ of $total}"
	fi
fi
exit $status

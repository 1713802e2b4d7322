#!/bin/sh
# Runs the quick level of suites on an imitated host, as one step.
#
#     tests/hosts.sh container|no-ptrace UNIT SUITE...
#
# Every suite must pass. In a default container, no test may be skipped because servers cannot run.
# Without ptrace, some test must be, and for that reason.
set -u
host=$1 unit=$2
shift 2
option='' status=0 reasons=''
[ "$host" = container ] || option=--$host

for suite; do
	if ! log=$(TEST_LEVEL=quick "$TEST_PROGRAMS/tools/container" ${option:+"$option"} "$unit" "$suite" 2>&1); then
		printf '%s\n' "$log" | grep -avE '^(SKIPPED|DEFERRED|VARIES): '
		status=1
	fi
	reasons=$(printf '%s\n' "$reasons" "$log" | grep -a '^SKIPPED: .*server' | sort -u)
done
case $host:$reasons in
container: | no-ptrace:*ptrace*) exit $status ;;
esac
echo "unexpected reasons to skip the tests of servers: ${reasons:-none}"
exit 1

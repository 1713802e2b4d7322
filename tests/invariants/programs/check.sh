#!/bin/sh
# Tests an implementation of the protocol "tickets": each kind of invariant holds, and fails with its
# planted bug. It writes to the working directory.
#
#     check.sh ORDEAL --plugin FILE | --exec COMMAND
set -eu
ordeal=$1 flag=$2 program=$3
scenario=$(dirname "$0")/tickets.yaml

# Runs a subcommand, which must exit with the status $1 and print the text $2 in any wrapping.
expect() {
	status=$1 text=$2 command=$3
	shift 3
	"$ordeal" "$command" "$scenario" "$flag" "$program" --jobs 1 "$@" >output.txt 2>&1 &&
		actual=0 || actual=$?
	if [ "$actual" != "$status" ] || ! tr -s '\n ' ' ' <output.txt | grep -q -- "$text"; then
		echo "expected status $status and \"$text\", but got status $actual:"
		cat output.txt
		exit 1
	fi
}

sometimes='expect=[{holds: {of: skips-tickets}}]'
expect 0 'unique-tickets holds 27 checks.* all-learn holds 3 checks skips-tickets holds 1 check' \
	run --verbose
expect 1 'ticket=1.* then n1 reported issued ticket=1.* issued twice.*tickets/unique-tickets/always' \
	run --bug tickets.forgets-counter --set 'stop_on=[unique-tickets]'
expect 1 'issued ticket=27.*n3 has not learned the last ticket.*tickets/all-learn/eventually' \
	run --bug tickets.announces-once
expect 0 'PASS: skips-tickets in' run --set "$sometimes"
expect 1 'skips-tickets: its condition was never true' \
	run --set "$sometimes" --bug tickets.never-issues
expect 3 'tickets/skips-tickets/sometimes' fuzz --runs 2 --set 'bugs=[tickets.never-issues]'

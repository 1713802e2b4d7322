#!/bin/sh
# Tests the Java SDK's class loaders and exceptions. It writes to the working directory.
#
#     check.sh ORDEAL COMMAND    where COMMAND starts Mistakes.java
set -eu
ordeal=$1 program=$2
cat >mistakes.yaml <<END
scenario: 1
name: mistakes
cluster: {exec: none, nodes: 3, app: register}
workload: {clients: 0}
run: {duration: 1s, seeds: 1, safety_only: true}
expect: [safe]
END

# Runs the mode $3, which must exit with the status $1 and print the text $2 in any wrapping.
expect() {
	status=$1 text=$2 mode=$3
	shift 3
	"$ordeal" run mistakes.yaml --exec "$program $mode" --jobs 1 --no-plots "$@" >output.txt 2>&1 &&
		actual=0 || actual=$?
	if [ "$actual" != "$status" ] || ! tr -s '\n ' ' ' <output.txt | grep -q -- "$text"; then
		echo "$mode: expected status $status and \"$text\", but got status $actual:"
		cat output.txt
		exit 1
	fi
}

expect 0 'PASS: safe' prints --trace
grep -q 'café in 2001-' out/latest/trace.txt
expect 3 exit-without-fault exit --trace
grep -q 'on purpose' out/latest/trace.txt
expect 0 'PASS: safe' origin
expect 1 not-deterministic static
expect 1 not-deterministic identity
expect 2 'started twice.*ordeal.shared' once
expect 2 'main called System.exit.*catch Exception' quits

# An exception is the same in a repeated run, and in a later run of its JVM.
crashed='.*FAIL: .* violated protocol-crashed'
expect 1 "onTimer (Mistakes.java:[0-9]*): java.lang.ClassCastException$crashed" cast
expect 1 "lost java.lang.Object\"$crashed" address
expect 1 "StackOverflowError$crashed" recursion
expect 1 "only logged$crashed" logged
expect 1 "NumberFormatException$crashed" initializer --set run.seeds=1..2
[ "$(grep -c 'not-deterministic\|NoClassDefFound' output.txt)" = 0 ]

# The callers of an assertion helper have different findings.
expect 1 "onTimer (Mistakes.java$crashed" helper
first=$(grep '^  finding ' output.txt)
expect 1 "checkQuorum (Mistakes.java$crashed" quorum
[ "$(grep '^  finding ' output.txt)" != "$first" ]

export JDK_JAVA_OPTIONS="-Dordeal.shared=other.,Mistakes"
expect 0 'PASS: safe' static

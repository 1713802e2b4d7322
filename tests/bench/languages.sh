#!/bin/sh
# Fuzzes the template of a language, or etcd's Raft, each with the same number of runs. A shorter
# search compares in-process mode with pipes. A finding, or a fallback to pipes, is a failure.
# The steps `languages.test-*` measure a project's whole `make test`, with its processes and plots.
# Usage: languages.sh ORDEAL FILE.tsv NAME. It appends to the file. etcd's adapter must be in the
# folder `external` beside ORDEAL.
# shellcheck source=tests/bench/common.sh
. tests/bench/common.sh

unset MAKEFLAGS PYTHONDONTWRITEBYTECODE
# The C projects need C23, which the compiler in /usr/bin may lack.
CC=$(command -v "${CC:-cc}")
export CC
# Debian's Python and Rust.
export PATH="/usr/bin:$PATH"
runs=500 # The JVM needs many runs to compile its code.

# enter_project LANGUAGE [OPTION...]
enter_project() {
	"$ordeal" init project --language "$@" >log.txt
	cd project
	if [ "$1" = c ]; then make -s protocol.so ORDEAL="$ordeal"; else make -s fuzz ORDEAL=true; fi
}

# rate on|off RUNS OPTION...: prints the events per CPU second, with or without in-process mode.
rate() (
	export ORDEAL_LIBRARY="$1"
	shift
	fuzz_rate events "$@"
	! tr -s '\n ' ' ' <log.txt | grep 'through pipes' >&2
)

# measure LIMIT OPTION...: the limit is for the reference machine.
measure() {
	limit=$(calculate "$1 / $slowness")
	shift
	value=$(rate on $runs "$@")
	report_at_least "$name" "$value" 'events per CPU second' "$limit"
}

# compare COMMAND RATE_LIMIT RATIO_LIMIT
compare() {
	measure "$2" --exec "$1"
	in_process=$(rate on 100 --exec "$1")
	pipes=$(rate off 100 --exec "$1")
	report_at_least "$name.ratio" "$(calculate "$in_process / $pipes")" \
		'times the rate through pipes' "$3"
}

# measure_test LIMIT LANGUAGE [OPTION...]: the limit is for the reference machine.
measure_test() {
	limit=$(calculate "$1 / $slowness")
	shift
	enter_project "$@"
	seconds=$(cpu_seconds make test ORDEAL="$ordeal" FUZZ_FLAGS='--verbose --jobs 2')
	events=$(logged_events)
	report_at_least "$name" "$(calculate "${events:?} / $seconds")" \
		'events of the search per CPU second' "$limit"
}

# Each limit is about two thirds of the measured value, or three quarters for `make test`.
case $name in
languages.c)
	enter_project c
	measure 850000 --plugin ./protocol.so --protocol primary-backup
	;;
languages.go)
	enter_project go
	compare build/node 180000 2.4
	;;
languages.rust)
	enter_project rust
	compare target/debug/node 200000 2.5
	;;
languages.python)
	enter_project python
	compare 'python3 node.py' 96000 2.1
	;;
languages.java)
	enter_project java
	measure 40000 --exec build/node
	;;
languages.blocking-go)
	enter_project go --blocking
	measure 130000 --exec build/node
	;;
languages.blocking-python)
	enter_project python --blocking
	measure 19000 --exec 'PYTHONHASHSEED=0 python3 node.py'
	# The SDK's own timers and messages count as events, so only this rate exposes needless ones.
	events=$(logged_events)
	report_at_least "$name.runs" "$(calculate "$value * $runs / $events")" \
		'runs per CPU second' "$(calculate "19 / $slowness")"
	;;
languages.test-raft) measure_test 106000 python --from raft ;;
languages.test-multipaxos) measure_test 102000 python --from multipaxos ;;
languages.test-twopc) measure_test 72000 python --from twopc ;;
languages.test-asyncio) measure_test 13600 python --blocking ;;
languages.test-go) measure_test 112000 go ;;
languages.etcd) compare "'${ordeal%/*}/external/etcd'" 75000 1.5 ;;
*) unknown_name ;;
esac

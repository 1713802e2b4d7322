#!/bin/sh
# Fuzzes the template of a language, or etcd's Raft. A program with a library is also compared with
# the same program through pipes. A finding, or a warning about the library, is a failure.
# Usage: languages.sh ORDEAL FILE.tsv NAME. It appends to the file. etcd's adapter must be in the
# folder `external` beside ORDEAL.
# shellcheck source=tests/bench/common.sh
. tests/bench/common.sh

unset MAKEFLAGS PYTHONDONTWRITEBYTECODE
# Debian's Python and Rust.
export PATH="/usr/bin:$PATH"

enter_project() {
	"$ordeal" init project --language "${name#languages.}" >log.txt
	cd project
	make -s fuzz ORDEAL=true
}

# rate on|off RUNS COMMAND: prints the events per CPU second, with or without the library.
rate() (
	export ORDEAL_LIBRARY="$1"
	fuzz_rate events "$2" --exec "$3"
	! tr -s '\n ' ' ' <log.txt | grep 'through pipes' >&2
)

# report_rate VALUE LIMIT: the limit is for the machine of the published values.
report_rate() {
	report_at_least "$name" "$1" 'events per CPU second' "$(calculate "$2 / $slowness")"
}

# compare COMMAND RATE_LIMIT RATIO_LIMIT
compare() {
	library=$(rate on 100 "$1")
	pipes=$(rate off 100 "$1")
	status=0
	report_rate "$library" "$2" || status=1
	report_at_least "$name.ratio" "$(calculate "$library / $pipes")" 'times the rate through pipes' "$3"
	return $status
}

# Each limit is about two thirds of the measured value.
case $name in
languages.go)
	enter_project
	compare build/node 180000 2.4
	;;
languages.rust)
	enter_project
	compare target/debug/node 200000 2.5
	;;
languages.python)
	enter_project
	compare 'python3 node.py' 38000 0.9
	;;
languages.etcd) compare "'${ordeal%/*}/external/etcd'" 75000 1.5 ;;
languages.java)
	enter_project
	pipes=$(rate off 500 build/node) # The JVM needs many runs to compile its code.
	report_rate "$pipes" 40000
	;;
*) unknown_name ;;
esac

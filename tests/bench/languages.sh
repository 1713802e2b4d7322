#!/bin/sh
# Fuzzes the templates in four languages, and etcd's Raft, side by side with release 1.6.0.
# Fails below a multiple of that release's events per CPU second, or on a warning or a finding.
# Usage: languages.sh ORDEAL FILE.tsv [TEXT]. It appends to the file. TEXT selects benchmarks.
# BASELINE names a built tree of 1.6.0. By default, the script builds one from the Git history.
set -eu

ordeal=$(realpath "$1")
table=$(realpath "$2")
selection=${3-}
root=$PWD
folder=$root/build/bench-languages
baseline=${BASELINE:-$folder/1.6.0}
status=0
unset MAKEFLAGS ORDEAL_LIBRARY PYTHONDONTWRITEBYTECODE
# Debian's Python and Rust.
export PATH="/usr/bin:$PATH"

# Exits unless the baseline can be built.
build_baseline() {
	[ ! -x "$baseline/build/ordeal" ] || return 0
	mkdir -p "$baseline"
	git archive 72b5c77c | tar -x -C "$baseline" && make -s -C "$baseline" && return
	echo "languages: DID NOT RUN; set BASELINE to a built tree of release 1.6.0"
	exit 1
}

# rate DIRECTORY ORDEAL COMMAND: prints the events per CPU second of a search.
rate() (
	cd "$1"
	if ! "$2" fuzz --exec "$3" --runs "$runs" --seed "$seed" --jobs 1 >log.txt 2>&1 ||
		grep -q 'through pipes' log.txt; then
		cat log.txt >&2
		exit 1
	fi
	times >times.txt
	count=$(sed -n 's/.* \([0-9]*\) events: no findings$/\1/p' log.txt)
	awk -F '[ms ]+' -v count="$count" 'NR == 2 { print count / (60 * ($1 + $3) + $2 + $4) }' times.txt
)

report() {
	printf '%-32s %16.2f  %s\n' "$@"
	printf '%s\t%.2f\t%s\n' "$@" >>"$table"
}

# prepare NAME DIRECTORY TREE ORDEAL: creates and builds a project.
prepare() {
	rm -rf "$2"
	if [ "$1" = etcd ]; then
		make -s -C "$3" BUILD="$2" "$2/external/etcd"
	else
		"$4" init "$2" --language "$1" >/dev/null
		make -s -C "$2" fuzz ORDEAL=true
	fi
}

# compare NAME LIMIT RUNS COMMAND [OLD_NAME]: reports the median ratio of three pairs of searches.
compare() {
	name=languages.$1 runs=$3
	case $name in *"$selection"*) ;; *) return 0 ;; esac
	mkdir -p "$folder"
	build_baseline
	prepare "$1" "$folder/new-$1" "$root" "$ordeal"
	prepare "${5-$1}" "$folder/old-$1" "$baseline" "$baseline/build/ordeal"
	for seed in 1 $((1 + runs)) $((1 + 2 * runs)); do
		new=$(rate "$folder/new-$1" "$ordeal" "$4")
		old=$(rate "$folder/old-$1" "$baseline/build/ordeal" "$4")
		awk "BEGIN { print $new / $old, $new }"
	done >"$folder/pairs.txt"
	LC_ALL=C sort -n "$folder/pairs.txt" | sed -n 2p >"$folder/median.txt"
	read -r ratio new <"$folder/median.txt"
	report "$name" "$new" "events per CPU second"
	report "$name.ratio" "$ratio" "times the rate of 1.6.0"
	awk "BEGIN { exit $ratio < $2 }" || {
		echo "$name: BELOW THE LIMIT of $2"
		status=1
	}
}

compare go 5 500 build/node
compare rust 8 500 target/debug/node
compare python 2.5 500 'python3 node.py'
compare java 1 500 build/node go
compare etcd 3 200 external/etcd
exit $status

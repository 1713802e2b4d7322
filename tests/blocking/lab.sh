#!/bin/sh
# Tests `ordeal init --mit-lab` on the fixture in lab/, in the layout before or since 2025.
#
#     tests/blocking/lab.sh ORDEAL old|new DIRECTORY
set -eux
ordeal=$(realpath "$1")
export GOPROXY=off RUN_FLAGS='--no-plots --seed 1' FUZZ_FLAGS='--jobs 1 --fail-fast --shrink-budget 1'

# Runs a command, which must exit with the status $1 and print the text $2.
expect() {
	status=$1 text=$2
	shift 2
	"$@" >output.txt 2>&1 && actual=0 || actual=$?
	cat output.txt
	[ "$actual" = "$status" ] && grep -qF -- "$text" output.txt
}

# Runs the scenario with the mistake $1, which must cause a violation with the text $2.
detects() {
	mistake=$1 message=$2
	shift 2
	expect 1 "$message" env "MISTAKE=$mistake" "$ordeal" run scenario.yaml --no-plots --seed 1 "$@"
}

# Relative imports, without a module.
arrange_old() {
	rm kvraft/new.go
	sed -i 's|"lab/|"../|' ./*/*.go
}

arrange_new() {
	rm kvraft/old.go
	mkdir raftapi tester1
	sed 's/^package raft/package raftapi/' raft/message.go >raftapi/message.go
	sed 's/^package raft/package tester/' raft/persister.go >tester1/persister.go
	rm raft/message.go raft/persister.go
	printf 'package raft\nfunc ingestSnap() {}\n' >raft/server.go # This identifies a recent tester.
	mv raft raft1
	mv kvraft kvraft1
	sed -i -e 's|// new: ||' -e 's|"lab/raft"|"lab/raft1"|' -e 's|"lab/|"6.5840/|' ./*/*.go
	printf 'module 6.5840\ngo 1.19\nrequire example.invalid/checker v1.0.0\n' >go.mod
}

rm -rf "$3"
mkdir -p "$3/my labs"
cp -R tests/blocking/lab "$3/my labs/src"
cd "$3"
(cd 'my labs/src' && "arrange_$2")
cp -R 'my labs' original

expect 2 'cannot read the folder' "$ordeal" init project --mit-lab missing
expect 2 'has no solution' "$ordeal" init project --mit-lab original/src/logging
expect 2 'pass one of these' "$ordeal" init project --mit-lab .
expect 2 'omit --server' "$ordeal" init project --mit-lab original --server
[ ! -e project ]
mkdir -p copies/final
cp -R original/src copies
cp -R original/src copies/final
expect 0 copies/final/src/raft "$ordeal" init chosen --mit-lab copies

"$ordeal" init project --mit-lab 'my labs'
expect 0 'no findings' make -C project test FUZZ_RUNS=5
[ "$(grep -c 'no findings' output.txt)" = 2 ]
[ "$(grep -c 'lasting faults' output.txt)" = 0 ]
diff -r original 'my labs'
cd project
[ ! -e debug.log ]

expect 0 '--for 2.5m' make -n fuzz FUZZ_TIME=5m
[ "$(grep -c -- '--for 2.5m' output.txt)" = 2 ]
expect 0 '--for 5m' make -n fuzz-kv FUZZ_TIME=5m

if [ "$2" = new ]; then
	detects index-0 'CommandIndex is 0'
	detects empty-snapshot 'empty snapshot'
	detects waits-forever clerk-returns/ --exec 'build/node kv' --set faults=null --loss 0%
	grep -qF '(*KVServer).Do' out/latest/inspect.txt
else
	detects start-term 'Start returned the term'
	detects start-index 'Start returned the index'
	grep -q 'Vote=-1 ' out/latest/trace.txt
	grep -q 'cell 1 of file 0' out/latest/trace.txt
	detects impatient applied-out-of-order --set 'faults=[{at: 0s, buggify: all, point: slow-service, share: 50%}]'
	detects keeps-log log-trimmed/ --rate 50/s --clients 30 --set faults=null
fi

# The next build has the edit.
if [ "$2" = new ]; then
	sed -i 's/deduplicates = true/deduplicates = false/' '../my labs/src/kvraft1/server.go'
	expect 2 'lab-kv/linearizability' make fuzz-kv
	exit
fi
sed -i 's/comparesLogs = true/comparesLogs = false/' '../my labs/src/raft/raft.go'
expect 2 'violated [lab-raft/' make fuzz-raft
(cd build/solution && go run ordeal.invalid/blocking/overlay vet ordeal.invalid/mitlab/...)

# The imports of a GOPATH give the same copy.
mv build/solution relative
sed -i 's|"\.\./|"|' '../my labs/src'/*/*.go
build/prepare "$(cat solution.txt)"
diff -r -I '// new:' relative/src build/solution/src

# A clerk that makes no call is a skeleton.
sed -i 's/return ck.servers.*/return false/' '../my labs/src/kvraft/old.go'
expect 0 'Only Raft is tested' build/prepare "$(cat solution.txt)"
[ ! -e build/solution/has-kv ]
expect 0 '--for 5m' make -n fuzz FUZZ_TIME=5m

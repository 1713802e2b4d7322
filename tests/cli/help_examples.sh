#!/bin/bash
# Runs every example of `ordeal help` in the working directory, and prints those with a wrong exit
# status. It needs $ORDEAL and $BUILT. Long searches get a small budget; nothing else is changed.
set -eu

ordeal() {
	case $1 in
	fuzz) set -- "$@" --runs 5 ;;
	zoo)
		[ "$2" = mine.yaml ] || set -- "$@" zoo/01-vote-not-persisted
		[ "$2" = --canary ] || set -- "$@" --streams 1 --budget 20
		;;
	explore) [[ $* == *--bug* || $* == *--requests* ]] || set -- "$@" --states 2000 ;;
	maelstrom) if [ "$2" = test ]; then set -- "$@" --time-limit 2; else set -- "$@" --runs 2; fi ;;
	run) [[ $* != *--for* ]] || set -- "$@" --for 5s ;;
	esac
	"$ORDEAL" "$@"
}

# Creates the user's files that the examples name.
prepare() {
	"$ORDEAL" init project && make -C project CFLAGS=
	cp project/protocol.so project/scenario.yaml . && cp protocol.so mine.so && cp protocol.so old.so
	cp "$BUILT/maelstrom/programs/store" node
	"$ORDEAL" show raft --duration 2s --seeds 1 >mine.yaml
	printf 'scenario: 1\ncluster: {protocol: raft}\nrun: {duration: 1s, seeds: 1..4}\n%s\n' \
		'sweep: {vary: {cluster.nodes: [3, 5]}}' >study.yaml
	"$ORDEAL" sweep study.yaml --no-plots
	"$ORDEAL" fuzz raft --runs 2 --db here.db
	mkdir shards && cp here.db there.db && cp here.db shards/
	ordeal maelstrom test -w lin-kv --bin ./node
	"$ORDEAL" run raft/calm raft/leader-crash-loop --seed 1 --no-plots
	printf 'process,f,value,t0,t1\n1,write,1,0,1\n1,read,1,2,3\n' >operations.csv
	printf '{:process 0, :type :%s, :f :%s, :value %s}\n' \
		invoke add 1 ok add 1 invoke read nil ok read '#{1}' >input.edn
	mkdir store/set && cp input.edn store/set/history.edn
}

mkdir files
(cd files && prepare) >prepare.log
for command in "$@"; do
	rm -rf work && cp -a files work
	"$ORDEAL" help "$command" | sed -n '/^Examples:/,/^$/s/^  \([^ ]\)/\1/p' >examples
	[ -s examples ] || echo "no example of $command"
	while read -r example; do
		status=0 expected=0
		[[ $example != *explore*--bug* ]] || expected=1
		rm -rf work/my-protocol
		(cd work && eval "$example" <input.edn) >example.log 2>&1 || status=$?
		if [ "$status" != "$expected" ]; then
			echo "status $status: $example"
			head -n 5 example.log
		fi
	done <examples
done

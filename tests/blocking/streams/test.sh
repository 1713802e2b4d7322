#!/bin/sh
# Checks one implementation of TCP against cases.txt. The targets on Linux take 17 minutes.
#
#     tests/blocking/streams/test.sh ORDEAL server|go|asyncio|linux-go|linux-asyncio DIRECTORY
set -eux
ordeal=$(realpath "$1")
here=$(realpath tests/blocking/streams)
python=${PYTHON:-/usr/bin/python3}
export PYTHONHASHSEED=0 ORDEAL_EXEC_TIMEOUT=300
case $2 in
go | linux-go) language=go command=build/node ;;
server | asyncio | linux-asyncio) language=python command="$python peer.py" ;;
*) exit 2 ;;
esac
rm -rf "$3"
"$ordeal" init "$3" --language $language --blocking
cd "$3"

awk -F ' +[|]( +|$)' -v target="$2" '/^[a-z]/ && target ~ $2 {
	print $1, "n1", $3, 7000 + NR, $4
	if ($5) print $1 "-peer", "n" $3, 0, 7000 + NR, $5
}' "$here/cases.txt" >scripts
[ -s scripts ]
if [ $language = go ]; then
	cp "$here/peer.go" node.go
	if [ "$2" = go ]; then make node; else go build -buildvcs=false -o build/node .; fi
else
	cp "$here/peer.py" .
fi

cat >streams.yaml <<END
scenario: 1
name: streams
cluster: {nodes: 12}
workload: {clients: 0}
run: {duration: 930s}
expect: [safe]
faults:
  - {at: 2s, isolate: n3, for: 3s}
  - {at: 2s, isolate: n4}
  - {at: 2s, power_cut: n5, for: 1s}
  - {at: 0s, loss: n1 <-> n6, share: 20%}
  - {at: 2s, crash: n7, for: 6s}
  - {at: 2s, crash: n8}
  - {at: 4s, power_cut: n8}
END
printf '  - {at: 8s, loss: n1 <-> n%s, share: %s%%}\n' 9 1 10 1 11 5 12 5 >>streams.yaml
# The links of Go's streams neither duplicate nor reorder.
[ $language = go ] || printf '  - {at: 0s, %s: n1 <-> n6, share: 20%%}\n' duplicate reorder >>streams.yaml
log=out/latest/node-log.txt
case $2 in
linux-*)
	log=linux.txt
	# shellcheck disable=SC2086
	"$here/linux.sh" $command 2>>$log
	;;
server)
	echo "server: {name: peer, command: '$python $PWD/peer.py {{node}}'}" >>streams.yaml
	"$ordeal" run streams.yaml --no-plots --jobs 1
	;;
*)
	log=out/latest/trace.txt
	"$ordeal" run streams.yaml --no-plots --jobs 1 --trace --exec "$command"
	;;
esac
grep -o 'case .*' $log | sed 's/passed at.*/passed/' | sort -u >actual.txt
awk '{ print "case " $1 ": passed" }' scripts | sort | diff - actual.txt

# A crash of an SDK node may interrupt a handler or a barrier. Its later writes must not arrive.
case $2 in
go) cp "$here/kill/node.go" . && make node ;;
asyncio) cp "$here/kill/node.py" peer.py ;;
*) exit ;;
esac
run_pair() {
	"$ordeal" run streams.yaml --no-plots --trace --exec "$command" --nodes 2 --duration 1s "$@"
}
for seed in $(seq 30); do
	run_pair --seed "$seed" --set disk.sync=$((seed % 3 * 1500))us \
		--set 'faults=[{at: "uniform(100ms, 200ms)", crash: n1}]'
	awk '/disk synced/ { synced = $NF } /printed: received/ { received = $NF; exit }
		END { exit !(received > 5 && received <= synced && received >= synced - 1) }' \
		out/latest/trace.txt
done
EXIT_AFTER=20 run_pair --set 'faults=[]' --set 'run.waive=[exit-without-fault, exit-excused]'
grep -q 'printed: received 20$' out/latest/trace.txt

# Without latency, a loop of refused connections must still let time pass.
REDIAL=1 run_pair --set network.default.latency=0s --set 'faults=[{at: 100ms, crash: n2}]'

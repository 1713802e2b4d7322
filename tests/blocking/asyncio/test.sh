#!/bin/sh
# Tests the package ordeal_asyncio and its template. $PYTHON selects the interpreter, $PROGRAMS the
# number of generated programs, and $RUNS the number of runs with crashes.
#
#     tests/blocking/asyncio/test.sh ORDEAL oracle|repeats|failures|template DIRECTORY
set -eux
ordeal=$(realpath "$1")
python=${PYTHON:-/usr/bin/python3}
rm -rf "$3"
"$ordeal" init "$3" --language python --blocking
cp tests/blocking/asyncio/*.py "$3"
cd "$3"
unset PYTHONDONTWRITEBYTECODE
export PYTHONHASHSEED=0
# On a busy machine, the default timeout could make a search give up the library.
export ORDEAL_EXEC_TIMEOUT=300

# expect STATUS ARGUMENT...: runs Ordeal, which must exit with this status.
expect() {
	status=$1
	shift
	"$ordeal" "$@" --jobs 1 >output.txt 2>&1 && actual=0 || actual=$?
	cat output.txt
	[ "$actual" = "$status" ]
}

printed() {
	tr -s '\n ' ' ' <output.txt | grep -q "$1"
}

# scenario NODES SECONDS: prints a scenario with an unreliable network and no clients.
scenario() {
	cat <<-END
		scenario: 1
		name: probe
		cluster: {nodes: $1, app: register}
		network:
		  default: {latency: "uniform(1ms, 20ms)", loss: 5%, duplicate: 5%}
		workload: {clients: 0}
		run: {duration: ${2}s}
		expect: [safe]
	END
}

# Generated programs give the same results as on CPython's own loop.
oracle() {
	count=${PROGRAMS:-30}
	"$python" programs.py "$count" >expected.json
	scenario 2 $((count * 2)) >probe.yaml
	expect 0 run probe.yaml --no-plots --trace --exec "$python nodes.py Oracle expected.json"
	grep -rq "compared $count programs" out/latest/
	grep -q 'read returned [0-9]* of [0-9]* available bytes' out/latest/trace.txt

	scenario 2 2 >probe.yaml
	expect 0 run probe.yaml --no-plots --seed 1 --trace --exec "$python nodes.py OneShot" \
		--set 'network.default={latency: "bimodal(1ms, 50ms, share=30%)", duplicate: 50%}'
	grep -q 'n1 has finished' out/latest/trace.txt
}

# Runs with crashes are equal in the worker, in one process, and with a process for each boot.
repeats() {
	scenario 2 3 | sed 's/^run: {/&waive: [exit-without-fault], /' >probe.yaml # Busy exits.
	cat >>probe.yaml <<-END
		buggify: 50%
		faults:
		  - {at: 700ms, crash: n1, for: 100ms}
		  - {at: 1500ms, partition: [[n1], [n2]], for: 300ms}
		  - {at: 2s, crash: n2, for: 10ms}
	END
	set -- probe.yaml --exec "$python nodes.py Busy"
	PYTHONHASHSEED=random expect 0 run "$@" --no-plots --trace
	for event in stream datagram call message timer; do
		grep -rq "got a $event" out/latest/
	done
	cp out/latest/node-events.jsonl recorded.jsonl
	for mode in on off; do
		ORDEAL_LIBRARY=$mode expect 0 fuzz "$@" --runs "${RUNS:-3}" --db $mode.db
	done
	"$ordeal" merge on.db off.db

	# Node 1 is the first node of one run, and the second node of the next. Node 0 must survive that.
	for node in 1 0 1; do
		grep -m 1 "\"boot\",\"node\":$node" recorded.jsonl
	done >events.jsonl
	echo '{"event":"timer","node":0,"now":1,"wall":1,"name":"own","key":0}' >>events.jsonl
	"$python" nodes.py Busy 3<events.jsonl 4>replies.jsonl
	grep -q 'got a timer' replies.jsonl

	echo '{"event":"hello"}' | "$python" nodes.py Busy 3<&0 4>replies.jsonl
	grep -q '"Reverse",[^}]*"promises":false.*"ReverseReply",[^}]*"promises":true' replies.jsonl
}

fails() {
	expect 1 run probe.yaml --no-plots --exec "$python nodes.py Faulty $1"
	printed "$2"
}

failures() {
	scenario 1 2 >probe.yaml
	fails file 'in file (nodes.py:[0-9]*): open is not simulated; use Node.save'
	expect 0 run probe.yaml --no-plots --exec "$python nodes.py Faulty classifies_files"
	[ ! -e forbidden ]
	fails thread 'Thread.start is not simulated; use a task'
	fails process 'subprocess.Popen is not simulated'
	fails blocking_socket "socket.accept is not simulated; use asyncio's streams"
	fails system_exit 'SystemExit in system_exit'
	fails held_task 'AssertionError in fail'
	fails held_typo 'NameError in fail'
	fails held_gather 'AttributeError in fail'
	fails waits_in_atomic 'a task waits inside atomic'
	expect 1 run probe.yaml --no-plots --exec "$python nodes.py Racy" --set buggify=100%
	printed 'AssertionError in handle_timer'
	expect 0 run probe.yaml --no-plots --exec "$python nodes.py Racy"
	expect 0 run probe.yaml --no-plots --exec "$python nodes.py Faulty harmless"
	printed 'not awaited: RuntimeError in fail'
	for event in timer sync; do
		fails after_$event 'KeyError in fail'
		grep -o 'probe/protocol-crashed[a-z0-9/.-]*' output.txt >$event.txt
	done
	cmp timer.txt sync.txt

	sed -i 's/clients: 0/clients: 3/; s/\[safe/[live/; s/duration: 2s/&, heal: 500ms/' probe.yaml
	fails stuck '[0-9] tasks \[Queue.get\] for up to [0-9.]*s: handle_request (nodes.py'
	printed 'handle_request (nodes.py:[0-9]*) 1 task \[sleep\] for 0.0[01].s: stuck'
	printed '1 task \[failed, not awaited\]: ValueError in fail'
	if printed ConnectionResetError; then exit 1; fi
}

template() {
	set -- --exec "$python node.py"
	expect 0 run scenario.yaml --no-plots --seed 1 "$@"
	expect 0 fuzz --runs 3 --set run.strict=true "$@"
	# Another interpreter than Debian's may have no shared library.
	if [ -z "${PYTHON-}" ] && printed 'through pipes'; then exit 1; fi
	# The backup's TCP acknowledges a batch, and the power fails before the backup responds.
	expect 0 run scenario.yaml --no-plots --seed 1 --set workload.rate=10/s "$@" --set \
		'faults=[{at: 1s, slow_disk: n3, times: 250x, for: 1s}, {at: 1600ms, power_cut: n3, for: 500ms}]'
	for bug in no-fsync:commit-durable never-reconnects:liveness reads-from-backup:linearizability; do
		expect 1 run scenario.yaml --no-plots --seed 1 --bug "replicated-log.${bug%:*}" "$@"
		printed "${bug#*:}"
	done
}

case $2 in
oracle | repeats | failures | template) "$2" ;;
*) exit 2 ;;
esac

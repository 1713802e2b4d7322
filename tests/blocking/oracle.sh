#!/bin/sh
# Tests the overlay of Go's runtime with the `go` in PATH. The page tests/oracles.md describes it.
#
#     [TEST_LEVEL=all] tests/blocking/oracle.sh ORDEAL DIRECTORY
set -eux
# shellcheck source=/dev/null
. tests/external/toolchains.sh
ordeal=$(realpath "$1")
runs=$(by_level 100 2000)
programs=$(by_level 100 1000)
export GOWORK=off GOFLAGS=-buildvcs=false GOTOOLCHAIN=local
# The model of one program can take seconds on a busy machine, and runs within one event.
export ORDEAL_EXEC_TIMEOUT=300

rm -rf "$2"
mkdir -p "$2"
cp -R tests/blocking/oracle/. protocols/external/blocking protocols/external/go "$2"
cd "$2"
# The version in go.mod selects the semantics of timers.
minor=$(go env GOVERSION | sed 's/^go1\.\([0-9]*\).*/\1/')
go mod edit -go "1.$minor" -replace ordeal.invalid/blocking=./blocking \
	-replace ordeal.invalid/ordeal=./go
go build -o tools/ ordeal.invalid/blocking/overlay ./native
tools/overlay build -o node -tags unused .
grep -qF -- -tags=unused,ordeal_overlay,ordeal_library node.so
tools/overlay vet ./...

# expect STATUS PATTERN COMMAND...: the command exits with this status, and prints the pattern.
expect() {
	status=$1 pattern=$2
	shift 2
	"$@" >output.txt 2>&1 && actual=0 || actual=$?
	cat output.txt
	[ "$actual" = "$status" ]
	tr -s '\n ' ' ' <output.txt | grep -q -- "$pattern"
}

# run ARGUMENTS OPTION...: runs the node once without faults.
run() {
	arguments=$1
	shift
	rm -rf out
	"$ordeal" run crashes.yaml --no-plots --jobs 1 --exec "./node $arguments" \
		--set faults=null --set nemesis=null --set buggify=0% "$@"
}

survey() {
	run "survey $programs" --set run.duration=60s --trace
}

# Both runtimes give only outcomes that the model allows, with the same semantics of timers.
check_outcomes() {
	expect 0 "Programs:$programs " tools/native -programs "$programs"
	timers=$(grep timers output.txt)
	expect 0 PASS: survey
	expect 0 "$timers .*Programs:$programs " cat out/latest/node-stderr.txt
}

check_outcomes
case $minor in 2[3-6]) (export GODEBUG=asynctimerchan=1 && check_outcomes) ;; esac

expect 0 PASS: run routing --trace
expect 0 'routing works.*routing works' cat out/latest/node-stderr.txt
expect 0 'checkUnsupported.* (routing.go:[0-9]*): .* syscall.Dup ' cat out/latest/node-stderr.txt
grep -q 'read returned [0-9]* of [0-9]* available bytes' out/latest/trace.txt

# This setting overwrites freed objects, so that any use of one crashes.
expect 0 PASS: env GODEBUG=clobberfree=1 "$ordeal" run crashes.yaml --no-plots --jobs 1 --trace \
	--exec './node channel' --set nemesis=null --set buggify=0%
expect 0 'the channels have no waiters' cat out/latest/node-stderr.txt

# fuzz DATABASE OPTION...: the search passes without falling back to pipes.
fuzz() {
	expect 0 '' "$ordeal" fuzz crashes.yaml --jobs 1 --runs "$runs" --db "$@"
	! tr -s '\n ' ' ' <output.txt | grep 'through pipes'
}

# The shards give each run different predecessors in its process.
fuzz library.db
ORDEAL_LIBRARY=off fuzz process-1.db --shard 1/2
ORDEAL_LIBRARY=off fuzz process-2.db --shard 2/2
"$ordeal" merge process-?.db --into process.db
expect 0 "^$runs " sqlite3 library.db "ATTACH 'process.db' AS other;
	SELECT count(*) FROM runs JOIN other.runs USING (run, verdict, fingerprint)"

site='(failures.go:[0-9]*):'
expect 1 "main.panicTwice $site first" run panic
expect 1 "main.panicThroughLogger $site &{0x[.][.][.]}.*/protocol-crashed/" run logger
expect 1 "main.handleBadly $site in a handler" run http
expect 1 "main.handleBadly $site in a handler" run http-timeout
expect 1 "main.handleBadly $site in a handler" run http2
expect 1 "main.giveUp $site log.Fatal ended the node with status 1" run fatal
grep -q 'printed: .*giving up' output.txt
expect 1 "main.unlockTwice $site sync: unlock of unlocked mutex" run unlock
expect 1 "main.readFile $site os.ReadFile uses a real file: use Node.Save.* as a server" run file
expect 1 "main.listen $site net.ListenPacket uses the real network: use TCP" run socket
expect 1 "main.startProcess $site exec.Command uses a real process" run process
expect 1 'package variable' run share
expect 1 not-deterministic run address
expect 3 exit-without-fault run exit
expect 0 PASS: run evict
expect 1 'no update is lost' run race
expect 1 'no update is lost' "$ordeal" run crashes.yaml --no-plots --jobs 1 --exec './node race' \
	--set 'faults=[{at: 0s, buggify: all, point: stall, share: 100%}]' --set nemesis=null
grep -q 'library.Increment (library.go:[0-9]*) stalls for' out/latest/trace.txt
expect 0 PASS: run race --set cluster.options.schedule=random
expect 0 PASS: run stuck
expect 0 'n1: 1 goroutine \[chan receive\] for [0-9.]*s: net.(.conn).Read' cat out/latest/inspect.txt
expect 0 '3 goroutines \[chan send\] for up to [0-9.]*s: main.getStuck.func3 (failures.go:[0-9]*) 1 goroutine' \
	cat out/latest/inspect.txt
expect 0 PASS: run busy
expect 0 'n1: 1 goroutine [^:]*: time.Sleep.* 1 goroutine .chan receive' cat out/latest/inspect.txt

expect 2 'needs -o FILE' tools/overlay build
expect 2 'flag -race' tools/overlay build -o node -race

[ "${TEST_LEVEL-}" = all ] || exit 0

# This go claims a future version, unless it is asked for another toolchain.
mkdir future
cat >future/go <<END
#!/bin/sh
[ "\$1" = env ] || GOTOOLCHAIN=local exec "$(command -v go)" "\$@"
case \$GOTOOLCHAIN in go*) version=$minor ;; *) version=99 ;; esac
GOTOOLCHAIN=local "$(command -v go)" "\$@" |
	sed "s/\"go1[.0-9]*\"/\"go1.\$version\"/; /GOTOOLCHAIN/s/: \".*\"/: \"\$GOTOOLCHAIN\"/"
END
chmod +x future/go
future() { PATH="$PWD/future:$PATH" GOTOOLCHAIN=$1 tools/overlay build -o other -no-library .; }
if [ "$minor" = 19 ]; then # It lacks the source that the edits for newer versions need.
	expect 2 'go1.99 is not supported: .* Update' future local
	expect 0 'using go1.19, because go1.99 is not supported' future auto
elif [ "$minor" -ge 24 ]; then
	expect 0 'go1.99 is untested, but passes' future local
fi

# The self-test passes, and detects a missing edit.
sed -i '/^var testedGo/s/true/false/g' blocking/overlay/versions.go
expect 0 'untested, but passes' go run ordeal.invalid/blocking/overlay vet .
sed -i /ListenPacket/d blocking/overlay/edits.go
expect 1 'self-test fails.*stops its node' go run ordeal.invalid/blocking/overlay vet .

# The oracle detects a planted bug: Stop returns true after a timer has expired.
sed -i 's/return running$/return true/' blocking/timers.go
tools/overlay build -o node -no-library .
expect 1 'Go does not allow this outcome' survey

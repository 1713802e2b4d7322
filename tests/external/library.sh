#!/bin/sh
# Tests that the project of `ordeal init` gives the same results with and without its library, and
# that a wrong library decides nothing. The suite `hosting` tests the policy in more detail.
#
#     tests/external/library.sh ORDEAL go|python|rust DIRECTORY
set -eux
# shellcheck source=/dev/null
. tests/external/toolchains.sh
ordeal=$(realpath "$1")
case $2 in
go) program=build/node library=build/node.so ;;
rust) program=target/debug/node library=target/debug/libnode.so ;;
python) program='/usr/bin/python3 node.py' ;;
esac

# fuzz STATUS OPTION...: runs a search, which must exit with this status.
fuzz() {
	status=$1
	shift
	rm -rf found
	"$ordeal" fuzz --jobs 1 --runs 12 "$@" >output.txt 2>errors.txt && actual=0 || actual=$?
	cat output.txt errors.txt
	[ "$actual" = "$status" ]
}

warned() {
	tr -s '\n ' ' ' <errors.txt | grep -q "$1"
}

used_library() {
	! warned 'through pipes'
}

rm -rf "$3"
"$ordeal" init "$3" --language "$2"
cd "$3"
[ "$2" != rust ] || share_crates "$PWD"
make fuzz ORDEAL=true >build.txt 2>&1 || { cat build.txt; exit 1; }
if grep -i warning build.txt; then exit 1; fi

# `merge` fails if the fingerprints of a run differ.
for mode in on off; do
	ORDEAL_LIBRARY=$mode fuzz 0 --exec "$program" --db $mode.db
	used_library
done
"$ordeal" merge on.db off.db

for bug in no-fsync $(by_level "" "sends-unsynced reads-from-backup"); do
	for mode in on off; do
		ORDEAL_LIBRARY=$mode fuzz 1 --exec "$program" --bug "replicated-log.$bug" \
			--runs 30 --fail-fast --shrink-budget 1000
		used_library
		grep -o 'replicated-log/[a-z0-9/.-]*' output.txt >$mode.txt
		cat found/*.yaml >>$mode.txt
	done
	cmp on.txt off.txt
done

# A shard records the same failing run after it has seen the failure in other shards' learning runs.
if [ "$2" = go ]; then
	for shards in 1 28; do
		fuzz 1 --exec "$program" --bug replicated-log.no-fsync --set run.duration=200ms \
			--set cluster.nodes=3 --runs 28 --shrink-budget 1 --shard $shards/$shards --db $shards.db
		sqlite3 $shards.db 'SELECT fingerprint, events FROM runs WHERE run = 28' >$shards.txt
	done
	cmp 1.txt 28.txt
fi

if [ "$2" = python ]; then
	# The library gets the interpreter's flags. Otherwise it would exit.
	sed -i 's/^if __name__ == .*/assert False\n&/' node.py
	grep -q '^assert False' node.py
	for command in '/usr/bin/python3 -O' 'PYTHONOPTIMIZE=1 /usr/bin/python3'; do
		fuzz 0 --exec "$command node.py" --runs 2
		used_library
	done
	exit
fi

# Builds with the arguments of make. The library must be used, or be refused with the warning $1.
build_and_expect() {
	warning=$1
	shift
	make fuzz ORDEAL=true "$@"
	fuzz 0 --exec "$program" --runs 2
	if [ "$warning" ]; then warned "$warning"; else used_library; fi
}

if [ "$2" = go ]; then
	# The rules of 1.7.0, with the flags that a user may have added to one of them.
	cat >released.mk <<'END'
fuzz:
	go build -buildvcs=false $(NODE) -o build/node .
	go build -buildvcs=false -tags ordeal_library -buildmode=c-shared $(LIBRARY) -o build/node.so .
	touch -r build/node build/node.so
END
	build_and_expect '' -f released.mk
	build_and_expect 'only the executable has -tags=checked' -f released.mk NODE=-tags=checked
	build_and_expect 'only the shared object has -ldflags=' -f released.mk LIBRARY=-ldflags=-X=main.a=b
	build_and_expect '' GOFLAGS='-tags=checked,other -ldflags=-X=main.a=b'
	grep -qF -- -tags=checked,other,ordeal_library "$library"
elif [ "${TEST_LEVEL-}" = all ]; then
	# Both files get each feature, although Cargo keeps the executables of earlier builds.
	printf '[features]\nchecked = []\n' >>Cargo.toml
	sed -i 's/^fn main() {/&\n#[cfg(feature = "checked")] println!("has the feature");/' src/main.rs
	make node
	sed "s/^\tcargo build/& \$(MORE)/" Makefile >flags.mk
	build_and_expect '' -f flags.mk MORE='--features checked'
	[ "$(grep -l 'has the feature' "$program" "$library" | wc -l)" = 2 ]
	build_and_expect 'cannot be opened' -f flags.mk MORE='--features checked --bin node'
	build_and_expect ''
	[ "$(grep -l 'has the feature' "$program" "$library" | wc -l)" = 0 ]
fi

if [ "$2" = rust ]; then
	# Cargo 1.95 warns about two paths that are equal after normalization. A copy in place of the
	# link would give the library an outdated source.
	[ -L src/.main.rs ]
	mv src/.main.rs link
	echo >src/.main.rs
	make node 2>&1 | grep 'must be a link'
	mv link src/.main.rs
fi

touch "$program"
fuzz 0 --exec "$program" --runs 2
warned 'is stale'
echo text >"$library"
touch -r "$program" "$library"
fuzz 0 --exec "$program" --runs 2
warned 'not a shared object'
rm "$library"
[ "$2" != go ] || CC=no-compiler make library
fuzz 0 --exec "$program" --runs 2
warned 'cannot be opened'

# The program now needs its argument, variable and directory. From its 60th boot on, the library
# alone commits the fault that $FAULT names.
if [ "$2" = go ]; then
	sed -i 's/^func boot(.*/&\n\tmisbehave(env)/' node.go
	cat >fault.go <<'END'
package main

import (
	"os"

	"ordeal.invalid/ordeal"
)

var argument, fault, boots = os.Args[1], os.Getenv("FAULT"), 0

func misbehave(env *ordeal.Env) {
	if _, err := os.Stat(argument); err != nil || fault == "" {
		panic("the command was not honoured")
	}
	boots++
	if executable, _ := os.Executable(); executable[len(executable)-4:] == "node" || boots < 60 {
		return
	}
	switch fault {
	case "exit":
		os.Exit(3)
	case "panic":
		(*ordeal.Env)(nil).Barrier()
	case "slow":
		env.ChargeCPU(1e7)
	}
	for fault == "loop" {
	}
}
END
else
	sed -i 's/^    fn boot(.*/&\n        misbehave(env);/' src/main.rs
	cat >>src/main.rs <<'END'
fn misbehave(env: &mut Env) {
    use std::sync::atomic::{AtomicU32, Ordering};
    static BOOTS: AtomicU32 = AtomicU32::new(1);
    std::fs::metadata(std::env::args().nth(1).unwrap()).unwrap();
    let boots = BOOTS.fetch_add(1, Ordering::Relaxed);
    match std::env::var("FAULT").unwrap().as_str() {
        _ if std::env::current_exe().unwrap().ends_with("node") || boots < 60 => {}
        "exit" => std::process::exit(3),
        "panic" => panic!("planted"),
        "slow" => env.charge_cpu(Duration::from_millis(10)),
        "loop" => loop {},
        _ => {}
    }
}
END
fi
make fuzz ORDEAL=true
mkdir below
touch 'below/a file'

with_fault() {
	fuzz "$1" --exec "cd below && FAULT=$2 ../$program 'a file'" --runs "${3:-12}" \
		--set cluster.app=register
}

with_fault 0 none
used_library
for fault in exit loop; do
	with_fault 0 $fault
	warned 'exited, crashed or hung'
done
with_fault 3 panic
warned 'runs have passed with a shared object that differs'
with_fault 3 slow 105 # Only a spot check notices it.
warned 'runs have passed with a shared object that differs'
[ "$2" = rust ] || exit 0

sed 's/^\tcargo build\(.*\)/&\n\tcargo rustc \1 --lib -- -C panic=abort/' Makefile | make -f - node
with_fault 0 panic
warned 'exited, crashed or hung'

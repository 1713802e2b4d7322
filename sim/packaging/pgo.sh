#!/bin/sh
# Builds Ordeal with profile-guided optimization. `make pgo` runs it from the top of the source tree.
#
#     sim/packaging/pgo.sh check            exits with status 1 if the compiler cannot do this
#     sim/packaging/pgo.sh build DIRECTORY  builds DIRECTORY/program
#
# CC, LDFLAGS, LTO and MAKE come from the Makefile.
# shellcheck disable=SC2086 # They may hold several words.
set -eu
CC=${CC:-cc}
scratch=$(mktemp -d)
trap 'rm -r "$scratch"' EXIT

clang_version=$(echo __clang_major__ | $CC -E -P -x c - | tr -cd 0-9)
profdata=$(command -v "llvm-profdata-$clang_version" || command -v llvm-profdata || :)

unsupported() {
	echo "cannot build with profile-guided optimization: $1" >&2
	exit 1
}

check() {
	[ -z "$clang_version" ] || [ -n "$profdata" ] ||
		unsupported "$CC needs llvm-profdata (Debian package: llvm)"
	echo 'int main(void) { return 0; }' >"$scratch/probe.c"
	$CC ${LDFLAGS-} -fprofile-generate -o "$scratch/probe" "$scratch/probe.c" 2>/dev/null ||
		unsupported "$CC cannot link with -fprofile-generate${clang_version:+ (Debian package: libclang-rt-dev)}"
}

# compile VARIABLE=VALUE...: builds the program from scratch, but keeps gcc's profiles.
compile() {
	find "$directory" -name '*.o' -exec rm {} +
	${MAKE:-make} "$@" "$directory/program"
}

# A profile is written by exit(). Worker processes normally call _exit(), or are killed.
compile_instrumented() {
	cat >"$scratch/hooks.c" <<-'EOF'
		#include <stdlib.h>
		void __wrap__exit(int status) { exit(status); }
		int __wrap_kill(int pid, int signal) { return 0; }
	EOF
	$CC -c -o "$scratch/hooks.o" "$scratch/hooks.c"
	compile PROFILE=-fprofile-generate PROFILE_HOOKS="$scratch/hooks.o" \
		PROFILE_LINK=-Wl,--wrap=_exit,--wrap=kill
}

# perform 'STATUS...' ARGUMENT...: runs the program, and prints its standard output. Any other exit
# status ends the build with the command and its output.
perform() {
	accepted=$1 status=0
	shift
	"$directory/program" "$@" >"$scratch/output.txt" 2>"$scratch/errors.txt" || status=$?
	case " $accepted " in
	*" $status "*) cat "$scratch/output.txt" ;;
	*)
		cat "$scratch/output.txt" "$scratch/errors.txt" >&2
		echo "training failed with exit status $status: $directory/program $*" >&2
		exit 1
		;;
	esac
}

# train FILE: runs a fixed workload, and writes the table of its runs and the JSON reports of its
# searches to FILE. A search may have findings or inconclusive runs.
train() {
	export LLVM_PROFILE_FILE="$scratch/%m.profraw"
	rm -rf "$scratch/out" "$scratch/found"
	perform 0 run tests/bench/scenarios/*.yaml --seeds 1..2 --jobs 1 --no-plots --quiet \
		--out "$scratch/out"
	cat "$scratch"/out/*/runs.csv >"$1"
	for options in '--runs 1500' '--runs 300 --protocol raft'; do
		perform '0 1 3' fuzz $options --seed 1 --jobs 1 --shrink-budget 1 \
			--found "$scratch/found" --json >>"$1"
	done
}

build() {
	rm -rf "$directory"
	mkdir -p "$directory"
	echo 'building an instrumented command'
	compile_instrumented
	echo 'training it'
	train "$scratch/instrumented.txt"
	if [ -n "$clang_version" ]; then
		"$profdata" merge -o "$directory/ordeal.profdata" "$scratch"/*.profraw
		use="-fprofile-use=$directory/ordeal.profdata -Wno-profile-instr-unprofiled"
	else
		# Without partial training, gcc optimizes all code that did not run for size.
		use='-fprofile-use -fprofile-partial-training -Wno-missing-profile'
	fi
	echo 'building the optimized command'
	compile PROFILE="${LTO-} $use"
	train "$scratch/optimized.txt"
	diff "$scratch/instrumented.txt" "$scratch/optimized.txt" >&2 || {
		echo 'the profile-guided build gives different runs' >&2
		exit 1
	}
}

case ${1-}:$# in
check:1) check ;;
build:2) directory=$2 && build ;;
*) echo 'usage: pgo.sh check | build DIRECTORY' >&2 && exit 2 ;;
esac

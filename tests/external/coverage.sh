#!/bin/sh
# Tests `make coverage` in a new project. With Go 1.19, it tests the error instead.
#
#     tests/external/coverage.sh ORDEAL DIRECTORY INIT_FLAG...
set -eux
ordeal=$(realpath "$1") directory=$2
shift 2
rm -rf "$directory"
"$ordeal" init "$directory" "$@"
cd "$directory"

# Prints the file and the number of each line that `make coverage` has listed.
listed() {
	awk '/^[^ ]*\.py / { for (i = 5; i <= NF; i++) print $1, $i } /^  [^ ]*\.go:/' output.txt |
		tr ':,-' '   ' | awk '{ for (line = $2; line <= $NF; line++) print $1, line }'
}

# Only the exit of a process that has hosted nodes can report the line that is marked "runs".
if [ -e node.py ]; then
	source=node.py
	sed -i '0,/^    def on_boot(self.*:$\|^    async def main(self.*:$/s//&\
        if self.id < 0:\
            self.tpyo()\
        if self.id == 1:\
            pass  # runs/' $source
else
	source=node.go
	printf '\nfunc probe(id int) {\n\tif id < 0 {\n\n\t\tpanic("tpyo")\n\t}\n' >>$source
	printf '\tif id == 1 {\n\n\t\t_ = id // runs\n\t}\n}\n' >>$source
	sed -i '0,/^func (. \*replica) .*{$/s//&\n\tprobe(1)/' $source
	if go version | grep -F 'go1.19'; then
		! make coverage 2>output.txt && grep -F 'Go 1.20' output.txt
		exit
	fi
fi
line_of() { echo "$source $(grep -n "$1" $source | cut -d: -f1)"; }

check_list() {
	cat output.txt
	listed | grep -x "$(line_of tpyo)"
	[ "$(listed | grep -cx "$(line_of '[#/] runs$')")" = 0 ]
	[ "$(listed | cut -d' ' -f1 | sort -u)" = $source ]
}

make -s coverage FUZZ_RUNS=2 >output.txt
check_list

# The user's library is measured too, although it is outside the project.
library=$PWD.library
rm -rf "$library" && mkdir "$library"
if [ $source = node.py ]; then
	printf 'def unused():\n    return 1\n' >"$library/quorum.py"
	sed -i '0,/^from ordeal/s//import quorum\n&/' $source
else
	printf 'module example.invalid/quorum\n' >"$library/go.mod"
	printf 'package quorum\nfunc Unused() int { return 1 }\n' >"$library/quorum.go"
	printf 'package main\nimport _ "example.invalid/quorum"\n' >uses.go
	go mod edit -require example.invalid/quorum@v0.0.0 -replace "example.invalid/quorum=$library"
fi
PYTHONPATH=$library make -s coverage FUZZ_RUNS=2 >output.txt
grep 'library/quorum\.' output.txt
sed -n '/^SF:.*library\/quorum/,/^end_of_record/p' coverage.info | grep '^DA:2,0'
sed -i '/^import quorum$/d' $source && rm -f uses.go

# A finding fails the target, after the list.
grep -q '^BUG' Makefile || exit 0
make -s coverage BUG=replicated-log.no-fsync FUZZ_FLAGS='--fail-fast --shrink-budget 1' \
	>output.txt && exit 1
check_list

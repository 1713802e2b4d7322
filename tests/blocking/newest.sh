#!/bin/sh
# Installs the newest Go or Python of conda-forge, and runs the tests of blocking code with it. The C
# form of the Python SDK is also tested with the oldest supported Python.
#
#     tests/blocking/newest.sh ORDEAL go|python DIRECTORY
set -eux
ordeal=$1 language=$2 directory=$(realpath -m "$3")
if ! command -v micromamba; then
	echo 'SKIPPED: needs micromamba'
	exit
fi
# Other steps run the largest samples, with Debian's versions.
export TEST_LEVEL=full

install_runtime() {
	rm -rf "$directory"
	micromamba create --yes --quiet --prefix "$directory/runtime" --override-channels \
		--channel conda-forge "$@"
}

check_native_sdk() (
	command=$(realpath "$ordeal")
	cp protocols/external/python/ordeal.py tests/external/probe.py \
		tests/external/native_oracle.py "$directory"
	cd "$directory"
	"$command" fuzz --set cluster.nodes=1 --runs 1 \
		--exec "runtime/bin/python3 native_oracle.py ${TEST_SEED:-1} 2000"
	cat oracle.txt
	[ "$(cat oracle.txt)" = equal ]
)

case $language in
go)
	# This package omits conda's C compiler. The shared objects use that of the host.
	install_runtime go-nocgo
	unset GOROOT
	export PATH="$directory/runtime/bin:$PATH" GOTOOLCHAIN=local CGO_ENABLED=1 CC=cc
	go version
	tests/blocking/oracle.sh "$ordeal" "$directory/oracle"
	for part in template api; do tests/blocking/sdk.sh "$ordeal" $part "$directory/$part"; done
	tests/blocking/lab.sh "$ordeal" new "$directory/lab"
	tests/external/coverage.sh "$ordeal" "$directory/coverage" --language go
	tests/external/coverage.sh "$ordeal" "$directory/coverage" --language go --blocking
	;;
python)
	install_runtime python=3.9
	check_native_sdk
	# The library is a separate package, which the newest Python may not have yet.
	install_runtime libpython
	library=$(basename "$directory"/runtime/lib/libpython3.*.so.1.0 .so.1.0)
	install_runtime libpython "python=${library#libpython}"
	check_native_sdk
	install_runtime python
	export PYTHON="$directory/runtime/bin/python3"
	"$PYTHON" --version
	for part in oracle repeats failures template; do
		tests/blocking/asyncio/test.sh "$ordeal" $part "$directory/$part"
	done
	;;
*) exit 2 ;;
esac

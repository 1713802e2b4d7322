#!/bin/sh
# Installs the newest Go or Python of conda-forge, and runs the tests of blocking code with it.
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
		--channel conda-forge "$1"
}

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
	install_runtime python
	export PYTHON="$directory/runtime/bin/python3"
	"$PYTHON" --version
	for part in oracle repeats failures template; do
		tests/blocking/asyncio/test.sh "$ordeal" $part "$directory/$part"
	done
	;;
*) exit 2 ;;
esac

#!/bin/sh
# Usage: archive.sh ARCHIVE ORDEAL
# Checks that an archive of `make dist` works in any folder, needs only glibc, and has the same runs
# as the ordinary command ORDEAL.
set -eux
ordinary=$(realpath "$2")
scratch=$(realpath "$(mktemp -d)")
trap 'rm -r "$scratch"' EXIT
root="$scratch/a place"
mkdir "$root"
tar -xzf "$1" -C "$root" --strip-components=1
cd "$scratch"
unset ORDEAL MAKEFLAGS

ldd "$root/bin/ordeal" >libraries
test "$(grep '=>' libraries | grep -vF "$root" | grep -cv '/lib[cm][.]so')" = 0
for author in 'Ordeal developers' 'Free Software Foundation' Lehtinen Adler Collet Simonov Hipp \
	'Intel Corporation <' Bostock; do
	grep -q "$author" "$root/share/doc/ordeal/NOTICES"
done
test -s "$root/share/doc/ordeal/LGPL-2.1"
test -f "$root/$(grep -o 'share/.*[.]md' "$root/README")"

# The summary names the command as it was called.
PATH=${ordinary%/*}:$PATH ordeal fuzz --protocol raft --runs 10 --jobs 1 --db ordinary.db >expected
PATH=$root/bin:$PATH ordeal fuzz --protocol raft --runs 10 --jobs 1 --db archive.db | diff expected -
"$root/bin/ordeal" init project
make -C project test FUZZ_RUNS=10 RUN_FLAGS=--no-plots
eval "cc -fsyntax-only $(PKG_CONFIG_PATH=$root/lib/pkgconfig pkg-config --cflags ordeal) project/*.c"

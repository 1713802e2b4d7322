#!/bin/sh
# Compiles a translation unit of units.awk, and writes its dependencies beside the object.
#
#     sim/packaging/unit.sh UNIT.c OBJECT.o COMPILER [FLAG...]
#
# A private name of one file can collide with a system header of another. The files are then
# compiled separately, which also gives the usual diagnostics for an ordinary error. OBJECT.log
# keeps the reason.
set -eu
unit=$1 object=$2 stem=${2%.o}
shift 2

# Without the prefix map, __FILE__ would start with "./".
if "$@" -Wno-shadow -fmacro-prefix-map=./= -MMD -MP -c -o "$object" "$unit" 2>"$stem.log"; then
	exec cat "$stem.log" >&2
fi
rm -rf "$stem.parts" && mkdir "$stem.parts"
# make would read the dependencies of the parts even after their sources have moved.
trap 'rm -f "$stem.parts"/*.d' EXIT
sed -n 's/^#include "\(.*\)"$/\1/p' "$unit" | while read -r source; do
	"$@" -MMD -MP -MT "$object" -c -o "$stem.parts/$(basename "$source" .c).o" "$source"
done
cat "$stem.parts"/*.d >"$stem.d"
sed -n 's/^#include "\(.*\)"$/\1:/p' "$unit" >>"$stem.d"
"$@" -r -nostdlib -o "$object" "$stem.parts"/*.o

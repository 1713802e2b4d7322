#!/bin/sh
# After `ordeal init --update`, each frozen project builds and passes with its own Makefile.
#
#     [PROJECTS='NAME...'] tests/compat/updated_projects.sh ORDEAL DIRECTORY
set -eux
ordeal=$(realpath "$1")
rm -rf "$2"
mkdir -p "$2"
for archive in tests/compat/samples/*/projects.tar.gz; do tar xzf "$archive" -C "$2"; done
for project in ${PROJECTS:-go go-blocking java lab python python-blocking python-twopc rust}; do
	"$ordeal" init "$2/$project" --update
	make -C "$2/$project" run ORDEAL="$ordeal" RUN_FLAGS='--no-plots --seed 1 --jobs 1'
done

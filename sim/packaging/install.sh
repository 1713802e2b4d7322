#!/bin/sh
# Installs or removes Ordeal. Run it from the top of the source tree, with VERSION set.
#
#     sim/packaging/install.sh install DESTDIR PREFIX COMMAND
#     sim/packaging/install.sh uninstall DESTDIR PREFIX
#
# PREFIX/share/ordeal has the layout of the source tree, so that a plug-in builds against either.
set -eu
umask 022
action=$1 prefix=$3
case $prefix in
/*) ;;
\~/*) prefix=$HOME/${prefix#*/} ;;
*) prefix=$PWD/$prefix ;;
esac
root=$2$prefix
data=$root/share/ordeal
manifest=$data/installed-files

# The scenarios in scenarios/foreign and scenarios/external need adapters that only the source tree
# builds. Their READMEs are installed, because the manual links to them.
data_files() {
	awk '!/^#/ && !seen[$2]++ { print "protocols/" $2 }' sim/cli/template/from/protocols.tsv |
		xargs -I {} find {} -name '*.[ch]' -o -name README.md | LC_ALL=C sort
	find LICENSE sim/docs sim/cli/template protocols/common protocols/foreign \
		protocols/apps/README.md protocols/blockstore/README.md protocols/coordination/README.md \
		protocols/coordination/coordination.h protocols/examples protocols/servers \
		protocols/external reports/story reports/blocked reports/viewer.png reports/viewer/examples scenarios \
		tests/foreign/logbook tests/external/node.pl tests/plugin/outside/caspaxos.* \
		tests/plugin/outside/elected.* \
		tests/plugin/outside/relay.c tests/plugin/outside/votes.* -type f \
		\( -name README.md -o ! -path 'scenarios/foreign/*' ! -path 'scenarios/external/*' \) \
		! -path '*/__pycache__/*' ! -path '*/target/*' ! -name generate.sh \
		! -name python_reference.py ! -name '*.so' |
		LC_ALL=C sort
}

# Records PREFIX/$1 in the manifest and creates its directory.
prepare() {
	echo "$1" >>"$manifest"
	[ -d "$root/${1%/*}" ] || mkdir -p "$root/${1%/*}"
	rm -f "$root/$1"
}

# Writes the output of a command to PREFIX/$1.
write() {
	target=$1
	shift
	prepare "$target"
	"$@" >"$root/$target"
}

pkg_config_file() {
	cat <<EOF
prefix=$(printf '%s\n' "$prefix" | sed 's/ /\\ /g')
includedir=\${prefix}/include
tree=\${prefix}/share/ordeal

Name: ordeal
Description: Plug-in interface of Ordeal, a deterministic simulator for consensus protocols
Version: $VERSION
Cflags: -I\${includedir} -I\${tree}
EOF
}

# Removes only what the manifest lists, so that files added by a user remain.
remove() {
	[ -f "$manifest" ] || return 0
	(cd "$root" && xargs -d '\n' rm -f) <"$manifest"
	rm "$manifest"
	find "$data" -type d -empty -delete
}

if [ "$action" = uninstall ]; then
	if [ -f "$manifest" ]; then
		remove
		echo "removed Ordeal from $root"
	else
		echo "Ordeal is not installed in $root"
	fi
	exit
fi

ordeal=$4
remove
mkdir -p "$data"
write bin/ordeal cat "$ordeal"
chmod 755 "$root/bin/ordeal"
write include/ordeal.h cat sim/ordeal.h
write lib/pkgconfig/ordeal.pc pkg_config_file
write share/man/man1/ordeal.1 "$ordeal" help --man
write share/bash-completion/completions/ordeal "$ordeal" help --bash-completion
prepare share/ordeal/sim/ordeal.h
ln -s ../../../include/ordeal.h "$data/sim/ordeal.h"
data_files | sed 's|^|share/ordeal/|' >>"$manifest"
data_files | xargs -d '\n' cp --parents --no-preserve=mode -t "$data"
# The last section links to pages that only the source tree has.
write share/ordeal/README.md awk '/^## Contributing/ { exit } 1' README.md
echo "installed Ordeal $VERSION in $root"

#!/bin/sh
# Packs the archive of `make dist`. Run it from the top of the source tree, with VERSION set.
#
#     sim/packaging/dist.sh ARCHIVE COMMAND SQL_CLIENT
#
# COMMAND must look for shared libraries in ../lib/ordeal. It embeds SQL_CLIENT, which cannot.
set -eu
umask 022
archive=$1 ordeal=$2 sql_client=$3
scratch=$(mktemp -d)
trap 'rm -r "$scratch"' EXIT
root=$scratch/ordeal-$VERSION

# Prints the paths of the shared libraries that a program loads, except those of glibc.
libraries() {
	ldd "$1" | awk '$2 == "=>" && $1 !~ /^lib(c|m|dl|rt|pthread)[.]so/ { print $3 }'
}

unexpected=$(libraries "$sql_client" && libraries "$ordeal" | sed '/\/libisal[.]so/d')
[ -z "$unexpected" ] || {
	printf 'the archive must need only glibc, but these are not linked statically:\n%s\n' \
		"$unexpected" >&2
	exit 1
}
sim/packaging/install.sh install '' "$root" "$ordeal" >/dev/null
rm "$root/share/ordeal/installed-files"
# shellcheck disable=SC2016 # The variable is that of pkg-config.
sed -i 's|^prefix=.*|prefix=${pcfiledir}/../..|' "$root/lib/pkgconfig/ordeal.pc"
# Debian 12 has no static ISA-L.
libraries "$ordeal" | xargs -r install -D -m 644 -t "$root/lib/ordeal"
install -D -m 644 -t "$root/share/doc/ordeal" /usr/share/common-licenses/LGPL-2.1
sim/packaging/notices.sh libyaml-dev libsqlite3-dev libisal-dev >"$root/share/doc/ordeal/NOTICES"
cat >"$root/README" <<END
Ordeal $VERSION needs no installation. Add bin/ to PATH, and install gnuplot for plots.
Then follow one of the three paths in share/ordeal/README.md.
END
tar -czf "$archive" --sort=name --owner=0 --group=0 --numeric-owner \
	${SOURCE_DATE_EPOCH:+"--mtime=@$SOURCE_DATE_EPOCH"} -C "$scratch" "ordeal-$VERSION"

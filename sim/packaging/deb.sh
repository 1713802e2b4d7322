#!/bin/sh
# Builds a Debian package. Run it from the top of the source tree, with VERSION set.
#
#     sim/packaging/deb.sh COMMAND OUTPUT_DIRECTORY
#
# DEBFULLNAME and DEBEMAIL name the package's maintainer. Their defaults are user.name and
# user.email in Git's configuration. SOURCE_DATE_EPOCH sets the date of the changelog.
set -eu
umask 022
ordeal=$1 output=$2
architecture=$(dpkg --print-architecture)
package=$output/ordeal_${VERSION}_$architecture.deb
scratch=$(mktemp -d)
trap 'rm -r "$scratch"' EXIT
root=$scratch/debian/ordeal
documents=$root/usr/share/doc/ordeal

address=${DEBEMAIL:-$(git config user.email 2>/dev/null || :)}
name=${DEBFULLNAME:-$(git config user.name 2>/dev/null || :)}
case $address in
*\<*\>) # Debian's tools accept DEBEMAIL='NAME <ADDRESS>'.
	name=${DEBFULLNAME:-$(printf '%s\n' "$address" | sed 's/ *<.*//')}
	address=$(printf '%s\n' "$address" | sed 's/.*<//; s/>$//') ;;
'')
	echo 'warning: the maintainer has no e-mail address, which lintian reports as an error;' \
		'set DEBEMAIL' >&2 ;;
esac
maintainer="${name:-The Ordeal developers}${address:+ <$address>}"

changelog() {
	cat <<EOF
ordeal ($VERSION) unstable; urgency=medium

  * Build of Ordeal $VERSION. The upgrade notes are in
    /usr/share/doc/ordeal/manual/changelog.md.

 -- $maintainer  $(date -uR -d "@${SOURCE_DATE_EPOCH:-$(date +%s)}")
EOF
}

sim/packaging/install.sh install "$root" /usr "$ordeal" >/dev/null
rm "$root/usr/share/ordeal/installed-files"
strip --remove-section=.comment --remove-section=.note "$root/usr/bin/ordeal"
gzip -9n "$root/usr/share/man/man1/ordeal.1"
mkdir -p "$root/DEBIAN" "$documents"
sim/packaging/notices.sh >"$documents/copyright"
changelog | gzip -9n >"$documents/changelog.gz"
ln -s ../../ordeal/sim/docs "$documents/manual"

printf 'Source: ordeal\n\nPackage: ordeal\nArchitecture: any\n' >"$scratch/debian/control"
libraries=$(cd "$scratch" && dpkg-shlibdeps --warnings=0 -O debian/ordeal/usr/bin/ordeal)

cat >"$root/DEBIAN/control" <<EOF
Package: ordeal
Version: $VERSION
Architecture: $architecture
Maintainer: $maintainer
Installed-Size: $(du -sk "$root/usr" | cut -f 1)
Depends: ${libraries#shlibs:Depends=}, gnuplot-nox | gnuplot
Recommends: gcc | c-compiler, libc6-dev, libdw1 | libdw1t64, make
Suggests: g++, pkg-config
Section: devel
Priority: optional
Description: deterministic simulation testbed for consensus protocols
 Ordeal runs Raft, Paxos, two-phase commit and plug-in protocols on a simulated
 cluster. It injects partitions, message loss, crashes and disk faults, checks
 linearizability and safety invariants, and plots latency and availability.
EOF
dpkg-deb --root-owner-group --build "$root" "$package" >/dev/null
echo "built $package"

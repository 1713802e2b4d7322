#!/bin/sh
# Links the supervisor as a static executable, and embeds that in an object file.
#
#     sim/packaging/image.sh OUTPUT.o MAIN.o OBJECT...
#
# CC, LINK_FLAGS and LIBRARIES come from the Makefile. If the link fails, the object is empty, and
# Ordeal runs servers under ptrace. OUTPUT.elf keeps the symbols, for a profiler.
# shellcheck disable=SC2086 # The variables hold several words.
set -eu
stem=${1%.o}
main=$2
shift 2

link() {
	rm -f "$stem.a"
	${AR:-ar} rcsT "$stem.a" "$@" &&
		$CC $LINK_FLAGS -static-pie -Wl,--gc-sections,-z,norelro -o "$stem.elf" "$main" \
			"$stem.a" $LIBRARIES &&
		{ ${STRIP:-strip} -o "$stem.bin" "$stem.elf" || cp "$stem.elf" "$stem.bin"; }
}

echo '.section .note.GNU-stack, "", %progbits' >"$stem.s"
case "$($CC -dumpmachine) $LINK_FLAGS" in
*-fsanitize* | *--coverage* | *-fprofile-generate*) ;; # Their runtimes need a process of their own.
x86_64-*linux-gnu\ * | x86_64-*-linux\ *)
	if link "$@" >"$stem.log" 2>&1; then
		cat >>"$stem.s" <<-EOF
			.section .rodata
			.globl supervisor_image
			supervisor_image: .incbin "$stem.bin"
		EOF
	else
		echo "servers will run under ptrace, which is slower; $stem.log says why" >&2
	fi
	;;
esac
$CC -c -o "$stem.o" "$stem.s"

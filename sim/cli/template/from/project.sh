#!/bin/sh
# Usage: project.sh DATA_DIR PROTOCOL LANGUAGE
#
# Prints the project of `ordeal init --from PROTOCOL`. Each file follows a line with a form feed and
# its path. Output that does not start with a form feed is an error message.
# shellcheck disable=SC2016 # Backquotes are Markdown, and the variables are those of make.
set -eu
export LC_ALL=C
cd "$1"
name=$2 template=sim/cli/template
table=$template/from/protocols.tsv

fail() { printf '%s' "$*" && exit; }
begin() { printf '\f%s\n' "$1"; }
# Prints the settings that replace the copy by the original in each group.
original() {
	echo "$cluster" | tr '{' '\n' | sed -n "s/^protocol: SELF.*/cluster.protocol: $name/p
		s/^group: \([^,]*\), protocol: SELF.*/cluster.\1.protocol: $name/p
		s/^group: \([^,]*\),.* app: my-\([a-z]*\).*/cluster.\1.app: \2/p" | paste -s | sed 's/\t/, /g'
}

# Prints the original's README without links and planted bugs, and the table rows that apply.
guide() {
	echo
	sed -z 's/\[\([^]]*\)\]([^)]*)/\1/g; s/^#/##/; s/\n#/&#/g; s/This folder/`src\/`/
		s/\n| .bugs[.]c[^\n]*//; s/\(, and \)\?[Ee]ach[ \n]planted\([^\n]\|\n[^\n]\)*/\f/
		s/[.][ \n]\f\|\f/./' "protocols/$folder/README.md"
	printf '\n## Files\n\n'
	printf '%s\n' "$sources" | sed -n 's/^\f\(.*\)/`\1`/p' | sort | paste -s -d ' ' | fmt -w 100
	printf '\n`src/common/` has copies of shared code:\n\n| header | purpose |\n|---|---|\n'
	rows protocols/common/README.md common/
	printf '\n## Terms\n\nSome names and comments do not use the standard term.\n\n'
	printf '| in the code | meaning |\n|---|---|\n'
	rows $template/from/terms.md ''
}

# Prints the table rows of the file $1 whose first term, with the prefix $2, occurs in the sources.
rows() {
	grep '^| `' "$1" | while IFS='`' read -r start term rest; do
		case $sources in *"$2$term"*) printf '%s`%s`%s\n' "$start" "$term" "$rest" ;; esac
	done
}

fill() {
	sed "s|@ORIGINAL@|$(original)|
		s|@COPY@|$cluster|; s|SELF|./protocol.so|g; s|@NAME@|$name|g; s|@VICTIM@|$victim|
		s|@RATE@|$rate|; s|@TIMEOUT@|$timeout|; s|@DOWN@|$down|; s|, for: -||
		s/}, {group/},\n          {group/g; s/, options:/,\n          options:/" "$template/from/$1"
}

scenario() {
	begin scenario.yaml
	echo '# This file has only the listed faults. `make fuzz` does not use it, and samples everything.'
	# The test sends every operation of the protocol, unlike the default load.
	fill compare.yaml | sed "/^sweep:/,\$d; s/^\(workload: .*\)}/\1,\n           mix: $mix}/
		s/,\n *mix: -//"
}

python_project() {
	[ -f "$template/from/python/$protocol.py" ] ||
		fail "--from has no \"$name\" in Python; accepted: raft, paxos, 2pc"
	cluster='{exec: python3 node.py, nodes: 3, app: kv}' rate=50/s timeout=1s
	[ "$victim" = leader ] || victim=coordinator
	begin node.py && cat "$template/from/python/$protocol.py"
	begin ordeal.py && cat protocols/external/python/ordeal.py
	begin README.md && fill python/README.md
	scenario | sed 's/clients: 100/clients: 4/'
	begin Makefile && sed 's/ $(BUG:[^)]*)//; /BUG/d' $template/python/Makefile
	begin .gitignore && cat $template/python/gitignore
}

tab=$(printf '\t')
while IFS=$tab read -r protocol folder victim down rate timeout mix cluster &&
	[ "$protocol" != "$name" ]; do :; done <<END
$(grep -v '^#' $table)
END
case $(printf %s "$3" | tr '[:upper:]' '[:lower:]') in
c) ;;
python) python_project; exit ;;
*) fail "--from does not support the language \"$3\"; accepted: c, python" ;;
esac
[ "$protocol" ] || fail "--from cannot copy \"$name\"; accepted: the built-in protocols" \
	"$(grep -v '^#' $table | cut -f1 | paste -s | sed 's/\t/, /g')"
sources=$(awk -f $template/from/plain.awk protocols/"$folder"/*.[ch] 2>&1) || fail "$sources"
# The copy gets its own name, and so does the app `views`, which is a part of primarybackup.
sources=$(printf '%s\n' "$sources" | sed "
	s,^\fprotocols/\($folder/\)\?,\fsrc/,
	s,^#include \"protocols/\($folder/\)\?,#include \",
	s/\b${name}_protocol\b/ordeal_protocol/
	s/\(^\t\.name = \"\|app: \)\($name\|views\)\b/\1my-\2/
	s/^\t\.asked_app = \(.*\),/&\n\t.apps = (const struct app *const[]){\1, NULL},/")
printf '%s\n' "$sources"
begin README.md && fill README.md && guide
begin compare.yaml && fill compare.yaml
scenario
begin Makefile
sed '
	s/^# make test BUG.*/# make compare    plots the protocol against the original/
	s/^FUZZ_RUNS ?= .*/FUZZ_RUNS ?= 2000/
	/BUG/d; s/ $(ENABLE)//; s/$(ENABLE) //
	s,protocol\.c,$(wildcard src/*.[ch] src/*/*.[ch]),; s/ -I/ -Isrc -I/; s/$^/$(filter %.c,$^)/
	s,^clean:,compare: protocol.so\n\t"$(ORDEAL)" sweep compare.yaml --require-own-code --dir out/compare $(COMPARE_FLAGS)\n\n&,
	s,\(run scenario\|sweep compare\)\.yaml,& --plugin ./protocol.so,
	/always rebuilt/d; s/^\.PHONY:.*\.so/.PHONY: compare/' $template/Makefile
begin .gitignore && cat $template/gitignore

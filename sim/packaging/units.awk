# Groups the C files of each folder into translation units, so that the compiler reads their headers once.
#
#     awk -v build=FOLDER -v alone='FILE...' -f sim/packaging/units.awk SOURCE... >units.mk
#
# Writes each unit as FOLDER/units/NAME.unit.c, where NAME.c is its first file, unless it is
# unchanged. Prints the variable UNIT_OF_file for each file that is in a unit.
#
# Two files share a unit only if neither they nor their headers define a private name that the other
# also declares at file scope. C would silently merge two variables `static int count;`. For the
# same reason, they share no header that has a static variable. A file stays alone if it is in
# `alone`, configures a header with a macro, or reaches a file whose names are not all known.

BEGIN {
	LINES_MAX = 3000 # An edit recompiles at most this many lines.
	for (i = 1; i < ARGC; i++)
		place(ARGV[i])
	for (unit in files_of)
		if (split(files_of[unit], members) > 1)
			write_unit(members)
	exit
}

# ---- The names that a file declares at file scope ----

# Two files are rivals if both declare a name, and it is private in either.
function declare(path, name, is_private,    other, i) {
	if ((path, name) in private && private[path, name] >= is_private)
		return
	private[path, name] = is_private
	if (name in declarers)
		for (i = split(declarers[name], other); i > 0; i--)
			if (other[i] != path && (is_private || private[other[i], name])) {
				rivals_of[path] = rivals_of[path] " " other[i]
				rivals_of[other[i]] = rivals_of[other[i]] " " path
			}
	declarers[name] = declarers[name] " " path
}

function without_comments(line,    text, opening) {
	if (!in_comment && line !~ /[\/"']/)
		return line
	for (text = ""; line != ""; line = substr(line, RSTART + RLENGTH)) {
		if (!match(line, in_comment ? "\\*/" : "/\\*|//.*|\"([^\"\\\\]|\\\\.)*\"|'([^'\\\\]|\\\\.)*'"))
			return in_comment ? text : text line
		if (!in_comment)
			text = text substr(line, 1, RSTART - 1) " "
		in_comment = substr(line, RSTART, RLENGTH) == "/*"
	}
	return text
}

function read_directive(path, line,    word) {
	sub(/^#[ \t]*/, "#", line)
	split(line, word, /[ \t("]+/)
	if (word[1] == "#include" && macros_of[path] != "")
		configures[path] = 1
	if (line ~ /^#include "/)
		includes_of[path] = includes_of[path] " " word[2]
	if (word[1] == "#define") {
		declare(path, word[2], 1)
		macros_of[path] = macros_of[path] " " word[2]
	}
}

# `before` and `previous` are the two tokens before this one.
function read_symbol(path, token,    is_name) {
	is_name = previous ~ /^[A-Za-z_]/
	if (token == "{" && before ~ /^(struct|union|enum)$/ && is_name)
		declare(path, "tag:" previous, 1)
	if (token == "{" && (before == "enum" || previous == "enum"))
		enum_depth = braces + 1
	else if (!braces && !initializer && is_name && ends_declarator(token)) {
		declare(path, previous, storage != "")
		if (is_header && storage == "static" && !is_const && token != "(")
			has_variable[path] = 1
	}
	is_const = is_const && token != "*" && token != ";"
	is_pointer = (token == "*" && (previous == "(" || is_pointer))
	braces += (token == "{") - (token == "}")
	parentheses += (token == "(") - (token == ")")
	if (braces < enum_depth)
		enum_depth = 0
	if (!braces && !parentheses) {
		storage = token == ";" ? "" : storage
		initializer = token == "=" || (initializer && token !~ /^[,;]$/)
	}
}

function read_token(path, token) {
	if (token !~ /^[A-Za-z0-9_]/)
		read_symbol(path, token)
	else if (enum_depth && braces == enum_depth && (previous == "{" || previous == ","))
		declare(path, token, 1)
	else if ((token == "static" || token == "typedef") && !(braces + parentheses))
		storage = token
	else if (token == "const" || token == "constexpr")
		is_const = 1
	before = previous
	previous = token
}

function ends_declarator(token) {
	if (parentheses == 1 && is_pointer) # To a function or an array.
		return token ~ /^[[)]$/
	return !parentheses && token ~ /^[[(=,;]$/ && before !~ /^(struct|union|enum)$/ &&
	       previous !~ /^(void|int|bool|char|printf_like|alignas|static_assert|_Alignas|_Static_assert|__attribute__)$/
}

# Of the members of a struct or an initializer, only unmatched braces and what follows matter.
function without_members(line) {
	while (gsub(/[{][^{}]*[}]/, "", line))
		continue
	return match(line, /[{}]/) ? substr(line, RSTART) : ""
}

# The braces of a function's body are in column 1.
function read_file(path,    line, token, count, i, in_body, continued, status) {
	is_header = path !~ /\.c$/
	in_comment = braces = parentheses = enum_depth = initializer = is_const = 0
	storage = ""
	for (lines_of[path] = 0; (status = getline line <path) > 0; lines_of[path]++) {
		if (in_body && substr(line, 1, 1) == "\t" && !continued) {
			if (is_header && line ~ /^\t+static / && line !~ /^\t+static const [^*]*=/)
				has_variable[path] = 1
		} else if (continued || (line ~ /^#/ && !in_comment)) {
			if (!continued)
				read_directive(path, line)
			# A macro may declare a variable. Two functions of one name do not compile.
			if (without_comments(line) ~ /[ \t]static([ \t][^(]*)?($|[;=[])/)
				is_opaque[path] = 1
			continued = line ~ /\\$/
		} else if (in_body || (line == "{" && !braces && previous == ")")) {
			in_body = line !~ /^}/
			storage = is_const = ""
		} else if (line != "") {
			line = without_comments(line)
			if (braces && !enum_depth && (initializer || line !~ /[{}]/))
				line = without_members(line)
			gsub(/__attribute__ *\(\(([^()]|\([^()]*\))*\)\)/, "", line)
			gsub(/\([^()*][^()]*\)/, "()", line)
			gsub(/[][{}(),;=*]/, " & ", line)
			count = split(line, token)
			for (i = 1; i <= count; i++)
				read_token(path, token[i])
		}
	}
	close(path)
	if (status < 0 || braces || parentheses || in_body)
		is_opaque[path] = 1
}

# Adds `path` and the headers that it reaches to the set `reached`.
function reach(path, reached,    header, i) {
	if (path in reached)
		return
	reached[path] = 1
	if (!(path in lines_of))
		read_file(path)
	for (i = split(includes_of[path], header); i > 0; i--)
		reach(header[i], reached)
}

# ---- Units ----

# Rivals that one source reaches already compile together.
function fits(unit, reached,    path, rival, i) {
	for (path in has_variable)
		if (path in reached && (unit, path) in holds)
			return 0
	for (path in reached)
		for (i = (unit, path) in holds ? 0 : split(rivals_of[path], rival); i > 0; i--)
			if ((unit, rival[i]) in holds && !(rival[i] in reached))
				return 0
	return 1
}

function place(source,    folder, reached, unit, path, i) {
	split("", reached)
	reach(source, reached)
	if (source in configures || index(" " alone " ", " " source " "))
		return
	for (path in is_opaque)
		if (path in reached)
			return
	folder = source
	sub(/\/[^\/]*$/, "", folder)
	for (i = 1; (unit = folder SUBSEP i) in files_of; i++)
		if (size_of[unit] + lines_of[source] <= LINES_MAX && fits(unit, reached))
			break
	files_of[unit] = files_of[unit] " " source
	size_of[unit] += lines_of[source]
	for (path in reached)
		holds[unit, path] = 1
}

function write_unit(members,    name, path, text, old, line, macro, i, m) {
	name = substr(members[1], 1, length(members[1]) - 1) "unit.c"
	path = build "/units/" name
	for (i = 1; i in members; i++) {
		print "UNIT_OF_" members[i] " := " name
		text = text "#include \"" members[i] "\"\n"
		for (m = split(macros_of[members[i]], macro); m > 0; m--)
			text = text "#undef " macro[m] "\n"
	}
	while ((getline line <path) > 0)
		old = old line "\n"
	close(path)
	if (old != text)
		printf "%s", text >path
	close(path)
}

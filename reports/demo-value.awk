# Prints one result for the demo's text. It computes no statistic, so that the text agrees with the
# tables and plots. It fails if the file lacks the value.
#
#     awk -v name=NAME -v place=PLACE -v factor=NUMBER -v format=FORMAT -f demo-value.awk FILE
#
# FILE       NAME                                    PLACE
# runs.csv   a column                                unused; it reads the first run
# *.json     a measurement in the output of --json   the value of the only parameter
# *.dat      a block, such as `points of "Raft"`     ROW:COLUMN

FILENAME ~ /\.csv$/ && NR <= 2 {
	gsub(/"[^"]*"/, "") # Quoted fields may have commas, and are never numbers.
	for (i = split($0, field, ","); i > 0; i--)
		if (NR == 1 && field[i] == name)
			position = i
	if (NR == 2 && position)
		value = field[position]
}

FILENAME ~ /\.json$/ {
	if (above == "\"parameters\":")
		in_point = index($0, ": \"" place "\"")
	if (in_point && above == "\"" name "\":" && $1 == "\"value\":")
		value = $2
	above = $1
}

FILENAME ~ /\.dat$/ {
	split(place, cell, ":")
	in_block = NF && (in_block || index($0, "# " name) == 1)
	if (in_block && $1 != "#" && ++row == cell[1])
		value = $cell[2]
}

END {
	if (value !~ /^-?[0-9]/) {
		print FILENAME ": no value of " name >"/dev/stderr"
		exit 1
	}
	printf format, factor * value
}

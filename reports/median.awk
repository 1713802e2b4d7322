# Prints the median of a column of runs.csv or sweep.csv.
#
#     awk -v column=NAME -v row=VALUE -v factor=NUMBER -v format=FORMAT -f median.awk FILE
#
# Unless `row` is empty, only rows with that first field count. Fails if no row has a value.

BEGIN { FS = "," }

NR == 1 {
	for (i = 1; i <= NF; i++)
		if ($i == column)
			position = i
	next
}

{ gsub(/"[^"]*"/, "") } # Quoted fields may have commas, and are never numbers.

position && (row == "" || $1 == row) && $position != "" {
	for (i = count++; i > 0 && sorted[i - 1] > $position + 0; i--)
		sorted[i] = sorted[i - 1]
	sorted[i] = $position + 0
}

END {
	if (!count) {
		print FILENAME ": no value of " column >"/dev/stderr"
		exit 1
	}
	printf format, factor * (sorted[int((count - 1) / 2)] + sorted[int(count / 2)]) / 2
}

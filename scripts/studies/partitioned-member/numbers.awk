# Print each configuration of a matrix.csv, with the values of its valid runs in the columns that the variable
# "columns" names. It needs csv.awk.
BEGIN { count = split(columns, wanted, " ") }
NR == 1 {
	for (i = fields($0); i > 0; i--) at[f[i]] = i
	next
}
{
	fields($0)
	if (f[at["verdict"]] != "valid") next
	name = f[at["name"]]
	gsub(/^[0-9]+-|-r[0-9]+$/, "", name)
	if (!seen[name]++) names[++rows] = name
	for (i = 1; i <= count; i++) values[name, i] = values[name, i] " " f[at[wanted[i]]]
}
END {
	for (row = 1; row <= rows; row++) {
		print names[row]
		for (i = 1; i <= count; i++) printf "    %-24s%s\n", wanted[i], values[names[row], i]
	}
}

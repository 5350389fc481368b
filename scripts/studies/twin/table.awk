# Print a Markdown table of the results of reckon twin, with a row for each file:
#
#     awk -f table.awk leader/twin.tsv pause/twin.tsv...

BEGIN {
	FS = "\t"
	rank["agrees"] = 0; rank["unsure"] = 1; rank["undecided"] = 2; rank["differs"] = 3
	print "| fault | real runs | longest outage, ms | all measures |"
	print "| --- | ---: | --- | --- |"
}

FNR == 1 { # the names of the columns
	if (NR > 1) row()
	split("", cell); split("", cause); worst = "agrees"; real = 0
	n = split(FILENAME, path, "/"); fault = path[n - 1]
	for (i = 1; i <= NF; i++) at[$i] = i
	next
}

{
	name = get("measure")
	if (get("real runs") + 0 > real) real = get("real runs") + 0
	a = number(get("simulated")); b = number(get("real"))
	pair = a == b ? a : a " and " b
	if (pair != cell[name]) cell[name] = cell[name] (cell[name] == "" ? "" : "; ") pair
	agreement = get("agreement")
	if (agreement != "agrees") {
		if (agreement == "undecided") agreement = get("near") == "true" ? "unsure" : "undecided"
		cause[agreement] = cause[agreement] (cause[agreement] == "" ? "" : ", ") name (get("quantile") == "p90" ? " (p90)" : "")
		if (rank[agreement] > rank[worst]) worst = agreement
	}
}

END { row() }

function row(    text) {
	text = "agrees"
	if (worst == "unsure") text = "agrees; not surely in " cause["unsure"]
	if (worst == "undecided") text = "undecided: " cause["undecided"]
	if (worst == "differs") text = "differs in " cause["differs"] (cause["undecided"] == "" ? "" : "; undecided: " cause["undecided"])
	printf "| `%s` | %d | %s | %s |\n", fault, real, cell["longest outage"] == "" ? "none" : cell["longest outage"], text
}

function number(x) { return x ~ /Inf/ ? "after the heal" : x ~ /NaN/ ? "none" : x + 0 >= 10 ? sprintf("%.0f", x) : sprintf("%.2g", x) }

# get is the value of a column by its name.
function get(name) {
	if (!(name in at)) { print FILENAME ": no column " name > "/dev/stderr"; exit 1 }
	return $(at[name])
}

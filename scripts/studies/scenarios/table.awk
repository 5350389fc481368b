# Print a Markdown table of measured results beside published ones:
#
#     awk -f ../csv.awk -f table.awk literature.tsv MATRIX.csv...
#
# Each line of the first file has a fault, its numbers of nodes and the published result, separated by tabs. Measured
# faults without a line come last. A row of the table is one fault and number of nodes, with pre-vote (etcd) and without
# (etcd-no-pre-vote). A cell has the median and the range of its runs.
#
# The table has only cases that ran several times. -v full=FILE writes all cases to FILE as TSV, with a row per system.

BEGIN {
	split("etcd etcd-no-pre-vote", systems, " ")
	print "| fault | nodes | runs | time to recover, ms | without pre-vote | published |"
	print "| --- | --- | --- | --- | --- | --- |"
	if (full != "") tabs("fault", "nodes", "pre-vote", "runs", "new leaders", "down in the fault, ms", "down at the heal, ms", "time to recover, ms", "worst client, ms", "worst member, ms", "good", "published")
}

NR == FNR {
	if ($0 !~ /^#/ && $0 != "") { # see above
		split($0, f, "\t")
		row[++rows] = f[1]; nodes[rows] = f[2]; says[rows] = f[3]; listed[f[1]] = 1
	}
	next
}

FNR == 1 { # the names of the columns: more may be added, in any place
	for (i = fields($0); i > 0; i--) column[f[i]] = i
	next
}

{
	if (fields($0) < 2) next
	key = col("fault") SUBSEP col("number-nodes") SUBSEP col("system")
	runs[key]++
	if (!(col("fault") in listed)) unlisted(col("fault"), col("number-nodes"))
	verdict = col("verdict")
	if (verdict != "valid" && verdict != "invalid") next # no result
	if (verdict == "invalid") broken[key]++
	results[key]++
	put("ttr", recovery())
	put("fault", col("fault") == "none" ? col("unavailability_ms") : col("in_fault_gap_ms")); put("heal", col("at_heal_gap_ms")); put("client", col("client_gap_ms")); put("member", col("member_gap_ms"))
	put("good", 100 * (col("good_ratio_during") == "" ? col("ok_ratio") : col("good_ratio_during")))
	put("leaders", col("leader_changes")); put("healed", col("at_heal_leader_changes"))
	if (col("in_fault_lasted") == "true") lasted[key, "fault"]++
	if (col("at_heal_lasted") == "true") lasted[key, "heal"]++
}

END {
	for (i = 1; i <= rows; i++)
		for (k = 1; k <= split(nodes[i], ns, " "); k++)
			print_row(row[i], ns[k], says[i])
}

# unlisted gives a word that has no line a row for each of its numbers of nodes, the least first.
function unlisted(word, n,    i, k, ns, all) {
	for (i = 1; i <= rows && row[i] != word; i++) continue
	if (i > rows) { row[++rows] = word; nodes[i] = ""; says[i] = "nothing is published" }
	for (k = split(nodes[i], ns, " "); k > 0 && ns[k] + 0 > n + 0; k--) all = " " ns[k] all
	if (k > 0 && ns[k] == n) return
	for (all = n all; k > 0; k--) all = ns[k] " " all
	nodes[i] = all
}

function print_row(word, n, published,    on, off, k, s) {
	on = word SUBSEP n SUBSEP systems[1]; off = word SUBSEP n SUBSEP systems[2]
	if (!(on in runs) && !(off in runs)) return
	# Of a word, the page has only the fewest nodes.
	if (word != before && results[on] > 1) printf "| `%s` | %s | %s | %s | %s | %s |\n", word, n, told(on) (told(on) == told(off) ? "" : "; " told(off)),
		show(on, "ttr", 0), show(off, "ttr", 0), published
	before = word
	for (s = 1; s <= 2 && full != ""; s++) {
		k = word SUBSEP n SUBSEP systems[s]
		if (k in runs) tabs(word, n, s == 1 ? "on" : "off", told(k), leaders(k), down(k, "fault", "heal"), down(k, "heal", "end"), show(k, "ttr", 0), show(k, "client", 0), show(k, "member", 0), good(k), published)
	}
}

function tabs(a, b, c, d, e, f, g, h, i, j, k, l) { print a "\t" b "\t" c "\t" d "\t" e "\t" f "\t" g "\t" h "\t" i "\t" j "\t" k "\t" l >full }

# told is how many runs there were, and how many of them are no results.
function told(key) {
	if (!(key in runs)) return "none"
	return runs[key] (results[key] < runs[key] ? ", " (runs[key] - results[key]) " without a result" : "") (broken[key] ? ", " broken[key] " INVALID" : "")
}

# leaders are all changes of leader, and those after the last heal.
function leaders(key,    all, late) {
	all = show(key, "leaders", 0); late = show(key, "healed", 0)
	return all == "" || late == "" || late == "0" ? all : all "; at the heal " late
}

# down is the longest gap in the fault or at the heal; without a fault, in all of the load.
# One that lasted to the end of its part says so.
function down(key, part, end,    s) {
	s = show(key, part, 0)
	if (!lasted[key, part]) return s
	return s ", until the " end (lasted[key, part] < results[key] ? " in " lasted[key, part] : "")
}

function good(key,    s) {
	s = show(key, "good", 1)
	gsub(/[0-9.]+/, "&%", s)
	return s
}

# recovery is the run's time to recover, unless the load ended before the outage did.
function recovery() {
	if (col("ttr_censored") == "true") return "the end"
	return col("ttr_ms")
}

# put keeps a value of the run under way, in order.
function put(name, value,    k, n, x) {
	if (value == "") return
	k = key SUBSEP name
	n = ++count[k]
	for (; n > 1 && greater(kept[k, n - 1], value); n--) kept[k, n] = kept[k, n - 1]
	kept[k, n] = value
}

function greater(a, b) { return rank(a) > rank(b) || rank(a) == rank(b) && a + 0 > b + 0 }

# rank is above 0 for what is longer than any number.
function rank(x) { return x == "the end" || x == "inf" }

# show is "1410 (1380 to 1520)": the median, the middle one or the lower of the two, and the range.
function show(key, name, digits,    k, n, least, most) {
	k = key SUBSEP name
	n = count[k]
	if (n == 0) return ""
	least = plain(kept[k, 1], digits); most = plain(kept[k, n], digits)
	return plain(kept[k, int((n + 1) / 2)], digits) (least == most ? "" : " (" least " to " most ")")
}

function plain(x, digits) { return x ~ /^[a-z]/ ? x : sprintf("%." digits "f", x) }

# col is the value of a column by its name. A name that is not there must not become an empty cell.
function col(name) {
	if (!(name in column)) { print FILENAME ": no column " name > "/dev/stderr"; exit 1 }
	return f[column[name]]
}

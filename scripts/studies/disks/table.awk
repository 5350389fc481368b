# Print the Markdown table of a matrix of power-cuts.yaml or slow-disk.yaml:
#
#     awk -f ../csv.awk -f table.awk MATRIX/matrix.csv...
#
# Only valid and invalid runs count. Intervals are Wilson's, at 95 %.

FNR == 1 { # the names of the columns: more may be added, in any place
	for (i = fields($0); i > 0; i--) column[f[i]] = i
	next
}

fields($0) > 1 && (col("run_verdict") == "valid" || col("run_verdict") == "invalid") {
	if (col("fault") == "power-cut") {
		key = col("system") " | " col("number-nodes") " | " (col("fault-target") == "all" ? "all at once" : "the leader")
		if (!(key in cuts)) cut[++kinds] = key
		cuts[key] += col("power-cuts"); ok[key] += col("ok"); lost[key] += col("run_verdict") == "invalid"
	} else {
		system_of = col("system"); delay = col("disk-delay")
		if (!(system_of in seen)) { seen[system_of]; systems[++versions] = system_of }
		if (!(delay in length_of)) { length_of[delay] = millis(delay); delays[++sizes] = delay }
		n[system_of, delay]++; unseated[system_of, delay] += col("in_fault_leader_changes") > 0
	}
}

END {
	if (kinds) {
		print "| etcd | members | power cut of | power cuts | operations acknowledged | runs that lost an acknowledged write |"
		print "| --- | --- | --- | --- | --- | --- |"
	}
	for (i = 1; i <= kinds; i++) print "| " cut[i] " | " thousands(cuts[cut[i]]) " | " thousands(ok[cut[i]]) " | " lost[cut[i]] " |"
	if (!sizes) exit
	order(systems, versions); order(delays, sizes)
	head = "| each flush takes longer by |"; rule = "| --- |"
	for (v = 1; v <= versions; v++) { head = head " " systems[v] " |"; rule = rule " --- |" }
	print head; print rule
	for (d = 1; d <= sizes; d++) {
		line = "| " delays[d] " |"
		for (v = 1; v <= versions; v++) line = line " " share(unseated[systems[v], delays[d]], n[systems[v], delays[d]]) " |"
		print line
	}
}

# order sorts delays by their length, and systems by version, both from the least on.
function order(all, n,    i, k, x) {
	for (i = 2; i <= n; i++)
		for (k = i; k > 1 && rank(all[k]) < rank(all[k - 1]); k--) { x = all[k]; all[k] = all[k - 1]; all[k - 1] = x }
}

# rank puts the system that is built in, which is the newest, behind those with a version.
function rank(x) { return x in length_of ? length_of[x] : x ~ /@/ ? x : "~" x }

function millis(d) { return d ~ /ms$/ ? d + 0 : 1000 * d }

function share(k, n,    z, p, mid, half) {
	if (!n) return ""
	z = 1.96; p = k / n; mid = (p + z * z / (2 * n)) / (1 + z * z / n)
	half = z / (1 + z * z / n) * sqrt(p * (1 - p) / n + z * z / (4 * n * n))
	return sprintf("%d of %d (%.0f to %.0f %%)", k, n, 100 * (mid - half) + 1e-9, 100 * (mid + half))
}

function thousands(x) {
	x = sprintf("%d", x)
	while (match(x, /[0-9][0-9][0-9][0-9](,|$)/)) x = substr(x, 1, RSTART) "," substr(x, RSTART + 1)
	return x
}

function col(name) { return name in column ? f[column[name]] : "" }

# Print a Markdown table of gossip's verdicts by fault. The inputs are the matrix.csv of real runs and the output of
# reckon simulate --runs:
#
#     awk -f ../csv.awk -f table.awk DIR/real*/matrix.csv DIR/*.seeds
function add(kind, word, verdict, n) {
	if (n == 0) return
	words[word]
	count[kind, word, verdict] += n
	sum[kind, verdict] += n
}
function told(kind, word,    i, text, n) {
	for (i = 1; i <= 4; i++) {
		n = word == "" ? sum[kind, verdicts[i]] : count[kind, word, verdicts[i]]
		if (n > 0) text = text (text == "" ? "" : ", ") n " " verdicts[i]
	}
	return text == "" ? "–" : text
}
BEGIN { split("valid invalid unknown inconclusive", verdicts, " ") }
FILENAME ~ /matrix.csv$/ {
	n = fields($0)
	if (FNR == 1) {
		split("", at)
		for (i = 1; i <= n; i++) at[f[i]] = i
	} else if (f[at["state"]] == "finished")
		add("real", f[at["fault"]], f[at["verdict"]] == "harness" ? "inconclusive" : f[at["verdict"]], 1)
	next
}
match($0, /^[0-9]+ runs of gossip [^:]*: /) { # 100 runs of gossip wan sessions leader from seed 1: 100 valid, 0 invalid, ...
	word = FILENAME # by row: random --ack all-501.seeds
	sub(/.*\//, "", word)
	sub(/-[0-9]+\.seeds$/, "", word)
	gsub(/,/, "")
	for (i = 11; i < NF; i += 2) add("simulated", word, $(i + 1) == "harness" ? "inconclusive" : $(i + 1), $i)
}
END {
	# Words whose runs were all valid or inconclusive are only counted.
	print "| fault | real runs | simulated seeds |"
	print "| --- | --- | --- |"
	fflush()
	for (w in words) {
		all++
		if (count["real", w, "invalid"] + count["real", w, "unknown"] + count["simulated", w, "invalid"] + count["simulated", w, "unknown"] > 0)
			printf "| `%s` | %s | %s |\n", w, told("real", w), told("simulated", w) | "sort"
	}
	close("sort")
	printf "| all %d together | %s | %s |\n", all, told("real", ""), told("simulated", "")
}

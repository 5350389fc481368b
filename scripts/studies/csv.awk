# fields splits a line of CSV into f. A quoted field may hold commas and doubled quotes; line feeds are not expected.
function fields(text,    n) {
	n = 0
	split("", f)
	while (text != "" || n == 0) {
		n++
		if (match(text, /^"([^"]|"")*"/)) {
			f[n] = substr(text, 2, RLENGTH - 2); gsub(/""/, "\"", f[n])
			text = substr(text, RLENGTH + 1)
		} else {
			match(text, /^[^,]*/)
			f[n] = substr(text, 1, RLENGTH); text = substr(text, RLENGTH + 1)
		}
		if (text ~ /^,$/) f[n + 1] = ""
		sub(/^,/, "", text)
	}
	return n
}

package simplify

import "strings"

// IsSameFailure reports whether two pieces of evidence of one check are probably of the same failure: whether
// they have half of the shorter one's words in common. A plan that is reduced may come to fail in another
// way, and a machine that is busy may be one.
func IsSameFailure(a, b string) bool {
	first := wordsOf(a)
	second := wordsOf(b)
	common := 0
	for w := range first {
		if second[w] {
			common++
		}
	}
	return 2*common >= min(len(first), len(second))
}

// evidenceWords is how much of the evidence is looked at: what follows are a program's last lines.
const evidenceWords = 25

// wordsOf returns the first words of the text, without those that have digits, which name hosts, keys,
// values and times.
func wordsOf(text string) map[string]bool {
	all := map[string]bool{}
	for _, w := range strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return strings.ContainsRune(" \t\n,.:;()'\"", r) }) {
		if len(all) == evidenceWords {
			break
		}
		if len(w) > 2 && !strings.ContainsAny(w, "0123456789/=") {
			all[w] = true
		}
	}
	return all
}

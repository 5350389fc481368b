package flags

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"
)

// Suggest returns the error for a name that is not among the known ones: what kind of name it is,
// the nearest known one where one is near, and all that are allowed. For an unknown system "ectd":
//
//	unknown system "ectd", did you mean "etcd"?; known: etcd, memory
func Suggest[T ~string](kind, name string, known []T) error {
	var names []string
	for _, k := range known {
		names = append(names, string(k))
	}
	return fmt.Errorf("unknown %s %q%s; known: %s", kind, name, DidYouMean(name, names), strings.Join(names, ", "))
}

// DidYouMean returns `, did you mean "X"?` for the known name nearest to the given one, "" where
// none is near.
func DidYouMean(name string, known []string) string {
	near := Nearest(name, known)
	if near == "" {
		return ""
	}
	return fmt.Sprintf(", did you mean %q?", near)
}

// Nearest returns the known name nearest to a mistyped one by Levenshtein distance, "" where even
// the nearest differs in more than half of the mistyped name's letters. It never returns a name
// that differs in a whole hyphenated part, which is not a typing mistake and may mean the opposite:
// etcd-pre-vote is not etcd-no-pre-vote, and leader-recovery not leader-only.
func Nearest(name string, known []string) (nearest string) {
	best := len(name)/2 + 1
	for _, k := range known {
		if d := levenshtein.ComputeDistance(name, k); d < best && sameParts(name, k) {
			best = d
			nearest = k
		}
	}
	return nearest
}

// sameParts reports whether the names differ in letters or hyphens only, in no whole part.
func sameParts(name, known string) bool {
	a := strings.Split(name, "-")
	b := strings.Split(known, "-")
	if len(a) != len(b) {
		joined := levenshtein.ComputeDistance(strings.Join(a, ""), strings.Join(b, ""))
		return joined <= 1 && !isSubsequence(a, b) && !isSubsequence(b, a)
	}
	for i := range a {
		if negates(a[i]) != negates(b[i]) || levenshtein.ComputeDistance(a[i], b[i]) > max(1, len(a[i])/2) {
			return false
		}
	}
	return true
}

// isSubsequence reports whether parts is a subsequence of others.
func isSubsequence(parts, others []string) bool {
	for _, o := range others {
		if len(parts) > 0 && parts[0] == o {
			parts = parts[1:]
		}
	}
	return len(parts) == 0
}

// negates reports whether the part of a name turns the rest into its opposite.
func negates(part string) bool {
	return slices.Contains([]string{"no", "not", "non", "without", "disable"}, part)
}

// numberError matches strconv's error for a value that it cannot parse.
var numberError = regexp.MustCompile(`strconv\.Parse(Int|Uint|Float|Bool): parsing "[^"]*": [a-z ]+`)

// Plain replaces the wording of strconv and pflag in a flag's error with ours, such as "want a whole number".
func Plain(text string) string {
	for wording, kind := range pflagErrors {
		if strings.HasSuffix(": "+text, ": "+wording) {
			return strings.TrimSuffix(text, wording) + expectedValues[kind]
		}
	}
	return numberError.ReplaceAllStringFunc(text, func(s string) string {
		return expectedValues[numberError.FindStringSubmatch(s)[1]]
	})
}

var pflagErrors = map[string]string{
	"must be an integer": "Int", "must be a non-negative integer": "Uint",
	"must be a number": "Float", "must be true or false": "Bool",
}

// expectedValues has Plain's text for each type that numberError captures.
var expectedValues = map[string]string{
	"Int":   "want a whole number",
	"Uint":  "want a whole number from 0 up",
	"Float": "want a number",
	"Bool":  "want true or false",
}

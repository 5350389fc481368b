package plan

import (
	"bytes"
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// minBareBytes is the length from which a secret is replaced wherever it occurs. Shorter ones occur by chance.
const minBareBytes = 8

// A SecretFilter removes known secrets from text that quotes a command, or that a program has printed.
type SecretFilter struct {
	named, bare []rule
	long        [][]byte // the longest first
}

// A rule replaces what lies between the two groups of its pattern.
type rule struct {
	pattern *regexp.Regexp
	mask    string
}

// NewSecretFilter returns a filter for all the secrets.
func NewSecretFilter(all ...Secrets) *SecretFilter {
	masks := map[secret]string{}
	for _, secrets := range all {
		for _, key := range slices.Sorted(maps.Keys(secrets)) {
			flag, masked := splitKey(key)
			for _, s := range secretsIn(flag, secrets[key]) {
				for _, form := range s.forms() {
					masks[form] = cmp.Or(masks[form], maskPattern.FindString(masked), mask)
				}
			}
		}
	}
	longestFirst := func(a, b secret) int {
		return cmp.Or(len(b.value)-len(a.value), cmp.Compare(a.value, b.value), cmp.Compare(a.lead, b.lead))
	}
	f := new(SecretFilter)
	var shortened []rule
	for _, s := range slices.SortedFunc(maps.Keys(masks), longestFirst) {
		name := strings.TrimLeft(lastName.FindString(strings.TrimRight(s.lead, " \t=:/\\\"'")), "-")
		value := escapedPattern(s.value)
		lead := `(` + escapedPattern(name) + `(?:` + escape + `|[^A-Za-z0-9])+?)`
		f.named = append(f.named, rule{regexp.MustCompile(lead + value + `($|[^A-Za-z0-9])`), masks[s]})
		// Summaries shorten a long command, and may cut it in the middle of a secret.
		beginning := escapedPattern(string([]rune(s.value)[:1])) + `[^\s"<…]*`
		shortened = append(shortened, rule{regexp.MustCompile(lead + beginning + `(…)`), masks[s]})
		if len(s.value) >= minBareBytes {
			f.bare = append(f.bare, rule{regexp.MustCompile(`()` + value + `()`), masks[s]})
			f.long = append(f.long, []byte(s.value))
		}
	}
	f.named = append(f.named, shortened...)
	return f
}

var (
	lastName    = regexp.MustCompile(`[^\s=:/\\"']*$`)
	shellSyntax = regexp.MustCompile(`\\(.)|["']`)
)

// forms returns what a program may get as the secret: all of it, the same without quotes, and its first word, as a
// quoted script looks like a value with spaces.
func (s secret) forms() (all []secret) {
	first, _, _ := strings.Cut(s.value, " ")
	for _, value := range []string{s.value, shellSyntax.ReplaceAllString(s.value, "$1"), first} {
		if value != "" && !s.isMask() {
			all = append(all, secret{s.lead, value})
		}
	}
	return all
}

// escape matches an escaped character in HTML, XML, JSON or a URL.
const escape = `&#?\w+;|\\+u[0-9a-f]{4}|(?:%[0-9A-F]{2})+`

// escapedPattern returns a pattern for the text as any file of a result may have it: escaped, quoted for a shell, in
// CSV or YAML, or as a part of a directory's name.
func escapedPattern(text string) string {
	var b strings.Builder
	followsSymbol := false
	for _, r := range text {
		literal := regexp.QuoteMeta(string(r))
		isSymbol := !('a' <= r && r <= 'z') && !('A' <= r && r <= 'Z') && !('0' <= r && r <= '9')
		if !isSymbol {
			b.WriteString(literal)
		} else {
			one := `(?:` + escape + `|\\*` + literal + `)`
			if r == '\'' || r == '"' { // quoting doubles a quote, or makes three of it
				one = `(?:\\*` + one + `){1,3}`
			}
			b.WriteString(`(?:` + one + `|[_+-])`)
		}
		if isSymbol && followsSymbol { // a directory's name has one underscore for several symbols
			b.WriteString("?")
		}
		followsSymbol = isSymbol
	}
	return b.String()
}

func applyRules(rules []rule, text string) string {
	for _, r := range rules {
		text = r.pattern.ReplaceAllString(text, "${1}"+r.mask+"${2}")
	}
	return text
}

// RedactNamed masks the secrets that follow their names, as in a quoted command.
func (f *SecretFilter) RedactNamed(text string) string { return applyRules(f.named, text) }

// Redact is RedactNamed, and also masks the long secrets wherever they occur.
func (f *SecretFilter) Redact(text string) string { return applyRules(f.bare, f.RedactNamed(text)) }

// Longest returns the length of the longest secret that Hide replaces, or 0 if there is none.
func (f *SecretFilter) Longest() int {
	if len(f.long) == 0 {
		return 0
	}
	return len(f.long[0])
}

// Hide returns a part of a log with asterisks in place of the long secrets. It keeps the length, because other files
// refer to offsets in logs.
func (f *SecretFilter) Hide(log []byte) []byte {
	for _, value := range f.long {
		if bytes.Contains(log, value) {
			log = bytes.ReplaceAll(log, value, bytes.Repeat([]byte{'*'}, len(value)))
		}
	}
	return log
}

// HideAll is Redact with asterisks that keep the length. It is much slower than Hide.
func (f *SecretFilter) HideAll(log string) string {
	hidden := []byte(log)
	for _, r := range slices.Concat(f.named, f.bare) {
		for _, m := range r.pattern.FindAllSubmatchIndex(hidden, -1) {
			from, to := m[3], m[4]
			copy(hidden[from:to], bytes.Repeat([]byte{'*'}, to-from))
		}
	}
	return string(hidden)
}

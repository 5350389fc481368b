package argv

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestSplit(t *testing.T) {
	for line, want := range map[string][]string{
		"":                          nil,
		" a\tb\nc \\\n d":           {"a", "b", "c", "d"},
		`a "b c" 'd e'f "" g\ h`:    {"a", "b c", "d ef", "", "g h"},
		`"\d+\." '\d' "\"\\" \'`:    {`\d+\.`, `\d`, `"\`, "'"},
		"a | b && c; d >e <f (g) &": {"a", "|", "b", "&&", "c;", "d", ">e", "<f", "(g)", "&"},
		"$A ${B} $(c d) `e $'f'":    {"$A", "${B}", "$(c", "d)", "`e", "$f"},
		`#a --b=c;d \; "e|f"`:       {"#a", "--b=c;d", ";", "e|f"},
		"if ! { * ~ [[ A=b x[1":     {"if", "!", "{", "*", "~", "[[", "A=b", "x[1"},
		"caf\xe9 é":                 {"caf\uFFFD", "é"},
	} {
		got, err := Split(line)
		assert.NoError(t, err, "%q", line)
		assert.True(t, slices.Equal(got, want), "%q: got %q and %v, want %q", line, got, err, want)
	}
}

func TestOpenQuoteIsRefused(t *testing.T) {
	for _, line := range []string{`a 'b`, `a "b`, `"a\"`} {
		if got, err := Split(line); err == nil {
			t.Errorf("%s: got %q, want an error", line, got)
		}
	}
}

func FuzzSplit(f *testing.F) {
	f.Add(`etcd --name "a b" $OPTS | tee 'log'`)
	f.Add("a (b; ${c #d")
	f.Fuzz(func(t *testing.T, line string) {
		if _, err := Split(line); err != nil && !strings.ContainsAny(line, `'"`) {
			t.Errorf("%q has no quote, but got %v", line, err)
		}
	})
}

package cli

import (
	"context"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// The arguments of a command are words, some in quotes, or the rest of the line as it was typed.
func TestArguments(t *testing.T) {
	var got []string
	run := func(_ context.Context, args []string) error { got = args; return nil }
	p := Prompt{Commands: []PromptCommand{{Name: "put", Args: "KEY VALUE", Most: 5, Run: run}, {Name: "sh", Args: "COMMAND", Least: 1, Most: Rest, Run: run}}}
	for line, want := range map[string][]string{
		`  put  a\b` + "\t" + `"c \"d\" \x00" "" e `: {`a\b`, "c \"d\" \x00", "", "e"},
		`put`:                       nil,
		` sh  echo 'a  b' "$HOME" `: {`echo 'a  b' "$HOME"`},
	} {
		err := p.Do(t.Context(), line)
		assert.NoError(t, err, line)
		assert.True(t, slices.Equal(got, want), "%s: %q, %v; want %q", line, got, err, want)
	}
	for line, want := range map[string]string{`put "a`: "quote has no end", "sh": "want sh COMMAND", "put 1 2 3 4 5 6": "want put KEY VALUE", "n1 ls": `unknown command "n1"`} {
		err := p.Do(t.Context(), line)
		assert.ErrorContains(t, err, want, line)
	}
}

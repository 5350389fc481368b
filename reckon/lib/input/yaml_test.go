package input

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

func TestExplain(t *testing.T) {
	for text, want := range map[string]string{
		"inner:\n\tcount: 1\n":         "line 2 is indented with a tab; YAML needs spaces",
		"nme: x\nwiat: 1s\n":           `line 1: unknown key "nme"; line 2: unknown key "wiat"`,
		"name: a\u00a0b\nwait: soon\n": `line 2: want a duration such as 5s, not "soon"`,
		"name: [a]\n":                  "line 1: want text, not a list",
		"inner: {count: many}\n":       `line 1: want a whole number, not "many"`,
		"inner: 3\n":                   `line 1: want another kind of value, not "3"`,
	} {
		type inner struct{ Count int }
		var file struct {
			Name  string
			Wait  time.Duration
			Inner inner
		}
		d := yaml.NewDecoder(strings.NewReader(text))
		d.KnownFields(true)
		err := d.Decode(&file)
		if err == nil {
			t.Fatalf("%q was accepted", text)
		}
		if got := ExplainYAML(text, err).Error(); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestSelectorsNeedQuotes(t *testing.T) {
	for text, want := range map[string]bool{
		"thresholds: [p99{region=tokyo} < 500ms]":                  true,
		"thresholds: [\"ttr < 2s\",\n  p99{client=c1} < 500ms]":    true,
		"figures: [{name: a, panel: p50{region=tokyo,phase=all}}]": true,
		"thresholds: [\"p99{region=tokyo} < 500ms\" ttr]":          false,
		"rate: [1, 2 # p99{region=tokyo}\nseed: {":                 false,
	} {
		err := yaml.Unmarshal([]byte(text), new(yaml.Node))
		if err == nil {
			t.Fatalf("%q was accepted", text)
		}
		if got := ExplainYAML(text, err).Error(); strings.Contains(got, "needs quotes") != want {
			t.Errorf("%q: got %s, want advice on quotes: %v", text, got, want)
		}
	}
}

func TestUnknownKeysAreAllNamed(t *testing.T) {
	var doc yaml.Node
	require.NoError(t, yaml.Unmarshal([]byte("nme: x\nwait: 1s\nwiat: 2s\n"), &doc))
	const want = `unknown key "nme", did you mean "name"?; known: name, wait; line 3: unknown key "wiat", did you mean "wait"?`
	if got := UnknownKeys("key", doc.Content[0].Content, []string{"name", "wait"}).Error(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

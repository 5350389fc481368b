package yamlerr

import (
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

func TestExplain(t *testing.T) {
	for text, want := range map[string]string{
		"inner:\n\tcount: 1\n":           "line 2 is indented with a tab; YAML needs spaces",
		"inner:\n\u00a0\u00a0count: 1\n": "line 2 has a no-break space; YAML needs ordinary spaces",
		"wait: 1s\nname:\u00a0x\n":       "line 2 has a no-break space; YAML needs ordinary spaces",
		"nme: x\nwiat: 1s\n":             `line 1: unknown key "nme"; line 2: unknown key "wiat"`,
		"name: a\u00a0b\nwait: soon\n":   `line 2: want a duration such as 5s, not "soon"`,
		"name: [a]\n":                    "line 1: want text, not a list",
		"inner: {count: many}\n":         `line 1: want a whole number, not "many"`,
		"inner: 3\n":                     `line 1: want another kind of value, not "3"`,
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
		if got := Explain(text, err).Error(); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

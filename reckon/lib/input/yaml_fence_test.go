package input

import (
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestAMarkdownFenceIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"```yaml\na: 1\n```\n":          "line 1 is a Markdown code fence, ```",
		"~~~\r\na: 1\r\n~~~\r\n":        "line 1 is a Markdown code fence, ~~~",
		"\n  ```\n  a: 1\n  ```\n":      "line 2 is a Markdown code fence",
		"Try this:\n\n```\na: 1\n```\n": "line 3 is a Markdown code fence",
		"a: 1\n```\n":                   "line 2 is a Markdown code fence",
		"a: |\n  ```\n  ```\nb: [\n":    "line 4: did not find",
	} {
		err := yaml.Unmarshal([]byte(text), new(any))
		if err == nil {
			t.Errorf("%q: got no error", text)
		} else if got := ExplainYAML(text, err).Error(); !strings.HasPrefix(got, want) {
			t.Errorf("%q: got %s, want %q", text, got, want)
		}
	}
}

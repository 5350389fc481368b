package site

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestAPlainWordIsMaskedOnlyInQuotations(t *testing.T) {
	secrets := plan.Secrets{}
	secrets.Mask("client-cmd", "DB_PASSWORD=election ./client")
	filter := plan.NewSecretFilter(secrets)
	for _, c := range []struct{ extension, text string }{ // § is the password
		{".json", `{"why": "no frame: \"login with §\\n\"", "election": "election"}`},
		{".json", "{\"why\": \"election, after: §\",\n    \"stage\": \"election\"}"},
		{".jsonl", `{"error":"not §","stage":"election"}`},
		{".jsonl", `{"detail":"{\"rule\":\"election\"}","finding":"./status: exit status 1: §"}`},
		{".html", `<p>its answer is &#34;§&#34;: want JSON</p><p class="election">election</p>`},
		{".html", "<p>the client program printed `§`</p>election"},
		{".md", "election: its answer is \"§\": want JSON\nelection"},
		{".md", "it last printed:\n    §\nelection"},
		{".csv", `election,"no frame: ""§"""`},
	} {
		got := redactText(strings.ReplaceAll(c.text, "§", "election"), c.extension, filter)
		if want := strings.ReplaceAll(c.text, "§", "REDACTED"); got != want {
			t.Errorf("%s: got %s, want %s", c.extension, got, want)
		}
	}
}

func TestAFigureWithASecretLosesItsTable(t *testing.T) {
	secrets := plan.Secrets{}
	secrets.Mask("client-cmd", "DB_PASSWORD=top_secret_7 ./client")
	figure := filepath.Join(t.TempDir(), "f")
	files := map[string]string{".svg": "DB_PASSWORD=top_secret_7", "-table.tex": `DB\_PASSWORD=top\_secret\_7`}
	for suffix, text := range files {
		if err := os.WriteFile(figure+suffix, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	err := redactFile(figure+".svg", plan.NewSecretFilter(secrets))
	if left, _ := filepath.Glob(figure + "*"); err != nil || len(left) != 1 {
		t.Errorf("got the files %v and %v, want only the SVG", left, err)
	}
}

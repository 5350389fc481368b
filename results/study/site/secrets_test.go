package site

import (
	"maps"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/study/archive"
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
	const index = `{"cells": [{"flags": {"client-cmd": ["DB_PASSWORD=top_secret_7 ./client"]}}]}`
	root := t.TempDir()
	require.NoError(t, os.CopyFS(root, fstest.MapFS{
		"index.json":        {Data: []byte(index)},
		"plots/f.svg":       {Data: []byte("DB_PASSWORD=top_secret_7")},
		"plots/f-table.tex": {Data: []byte(`DB\_PASSWORD=top\_secret\_7`)},

		"plots/verification-totals.csv": {Data: []byte("DB_PASSWORD=top_secret_7")},
		"plots/verification-table.tex":  {Data: []byte(`DB\_PASSWORD=top\_secret\_7`)},
	}))
	x := &archive.Index{Root: root, Matrices: []*archive.Matrix{{Path: "."}}}
	got := publishAll(t, x, "plots/f.svg", "plots/f-table.tex",
		"plots/verification-totals.csv", "plots/verification-table.tex")
	const masked = "DB_PASSWORD=REDACTED"
	want := map[string]string{"plots/f.svg": masked, "plots/verification-totals.csv": masked}
	if !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

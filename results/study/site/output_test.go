package site

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// These are parts of the files that efff503f wrote. « and » enclose what a site must leave out.
var formerFiles = map[string]string{
	"night/cells/1/events.jsonl": `{"detail":"exit status 1«: \"x\", made-up»","step":"probe"}
{"detail":"503 Service Unavailable«: made-up»"}
{"detail":"net/http: HTTP/1.x transport connection broken: malformed HTTP response« \"made-up\"»"}
{"detail":"signal: killed«\nmade-up»"}
{"detail":"app-setup on c1 failed (exit status 1)«; its output ends:\n  made-up\n  made-up»"}
{"detail":"exit status 2\nsee logs/app-c1.private.log"}
{"detail":"exit status 2, after: panic: the store's own"}
{"detail":"connect: connection refused"}`,
	"night/cells/1/summary.json": `{"last_line": "«made-up»", "reason": "its probe answered: exit status 1«: made-up.»",
"exits": [{"last_line": "see logs/app-c1.private.log"}]}`,
	"night/cells/1/report.html": `<dd><b>at 2.9 s</b> app on c1, exit status 2«, panic: made-up»</dd>
<dd>app on c1, exit status 2, see logs/app-c1.private.log</dd><td class="t long">exit status 1«: &#34;made-up»</td>
<dd>its probe began to fail: 500 Internal Server Error«: made-up»</dd><a href="#log-1">log of c1«: made-up»</a>«
<div data-at="0.089" data-level="">  0.089  app-c1        &lt;made-up (3 times)</div>
<div data-at="2.901" data-level="made-up" id="log-1">  2.901  web-c12 made-up  made-up</div>»
<div data-at="3.000" data-level="info">  3.000  n1     info   elected</div>`,
	"night/index.json": `{"cells": [{"flags": {"app": ["./x"]}, "outcome": {
"reason": "The run left no summary: exit status 2«, after: made-up.»", "excerpt": ["ready", "«  made-up too»"]}}]}`,
	"night/junit.xml": `<error message="It left no summary: exit status 2«, after: &#34;made-up»"><![CDATA[ready
«  made-up too
»log of c1«: <made-up> "made-up"»
record: cells/1]]></error>`,
	"night/matrix.csv": "name,reason,seed\n1,«\"»its leader probe answered: exit status 1«: a, made-up\"»,7\n",
	"night/summary.md": "      2.9 s   log of c1«: made-up»\n      3.0 s   app on c1 exited: exit status 2\n",
}

func TestQuotationsOfEarlierReleasesAreRemoved(t *testing.T) {
	root := t.TempDir()
	write := func(path, text string) {
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o777))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	}
	write(filepath.Join(root, "night/cells/1", results.PlanName), `{"words": {"workload": "app"}}`)
	for name, marked := range formerFiles {
		text := strings.NewReplacer("«", "", "»", "").Replace(marked)
		write(filepath.Join(root, name), text)
	}
	x := &archive.Index{
		Root: root, Runs: []*archive.Run{{Path: "night/cells/1"}}, Matrices: []*archive.Matrix{{Path: "night"}},
	}
	got := publishAll(t, x, slices.Collect(maps.Keys(formerFiles))...)
	for name, marked := range formerFiles {
		var want string
		for part := range strings.SplitSeq(marked, "»") {
			kept, _, _ := strings.Cut(part, "«")
			want += kept
		}
		if got[name] != want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got[name], want)
		}
	}
}

func TestSiteHasNoPrivateFileAndKeepsItsKeys(t *testing.T) {
	root := nights(t, 1)
	run := filepath.Join(root, "00-leader")
	dir, err := results.Open(run)
	require.NoError(t, err)
	f, err := dir.ReadPlan()
	require.NoError(t, err)
	f.Args.Workload = "uniform,app"
	f.Flags = plan.Flags{"app": {"DB_PASSWORD=findings ./server"}}
	require.NoError(t, dir.WritePlan(f))
	require.NoError(t, dir.MakeDir(results.LogsDir))
	published := map[string]bool{
		"logs/n1.log": true, "logs/app-c1.log": false, "logs/app-c1.times": false, "logs/web-c2.private.log": false,
		results.PrivateReportFile: false,
	}
	for name := range published {
		require.NoError(t, dir.WriteFile(name, []byte("text")))
	}
	require.NoError(t, dir.WriteFile(results.EventsFile, []byte(`{"detail":"exit status 1: made-up"}`)))
	s, err := New(root)
	require.NoError(t, err)
	get := func(name string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/run/00-leader/"+name, nil))
		return w
	}
	listed := get("").Body.String() + get("logs/").Body.String()
	for name, want := range published {
		got := get(name).Code
		assert.Equal(t, want, got == http.StatusOK, "%s: want it served and listed: %v", name, want)
		assert.Equal(t, want, strings.Contains(listed, filepath.Base(name)),
			"%s: want it served and listed: %v", name, want)
	}
	if got, want := get(results.EventsFile).Body.String(), `{"detail":"exit status 1"}`; got != want {
		t.Errorf("the server: got the events %s, want %s", got, want)
	}
	out := filepath.Join(t.TempDir(), "site")
	require.NoError(t, s.Export(out, true))
	copied := filepath.Join(out, runsDir, "00-leader")
	for name, want := range published {
		if _, err := os.Stat(filepath.Join(copied, name)); (err == nil) != want {
			t.Errorf("%s: got %v, want it published: %v", name, err, want)
		}
	}
	var summary map[string]any
	text, err := os.ReadFile(filepath.Join(copied, results.SummaryFile))
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &summary))
	_, ok := summary["findings"]
	assert.True(t, ok, "want all its keys")
	assert.NotContains(t, string(text), "REDACTED", "want all its keys")
	if text, err := os.ReadFile(filepath.Join(copied, results.PlanName)); !strings.Contains(string(text), "=REDACTED") {
		t.Errorf("got the plan %s and %v, want the password masked", text, err)
	}
}

func FuzzEditedJSONStaysValid(f *testing.F) {
	for _, text := range formerFiles {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		outputRemover{}.editMarkup(text)
		if edited := (outputRemover{}).editJSON(text); json.Valid([]byte(text)) && !json.Valid([]byte(edited)) {
			t.Errorf("got %q of %q, want valid JSON", edited, text)
		}
	})
}

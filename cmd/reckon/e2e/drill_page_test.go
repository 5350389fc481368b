package e2e_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/pagetest"
)

// wantPageLeadsToLog follows a problem's link from the drill's private page to a line of an instance's log that has the
// text.
func wantPageLeadsToLog(t *testing.T, dir, text string) {
	p := pagetest.Start(t).Open(t, "file://"+filepath.Join(dir, results.PrivateIndexFile), pagetest.Windows()["narrow dark"])
	p.Check()
	wantNoneOf(t, p, "cell", "planted damage", "guarantee")
	if !pagetest.Get[bool](p, `document.querySelector(".problem img")?.naturalWidth > 0`) {
		t.Error("the problem has no figure")
	}
	pagetest.Get[bool](p, `[...document.querySelectorAll(".problem .timeline a")].`+
		`find(a => a.textContent.includes("`+text+`")).click(), true`)
	pagetest.Await(p, `location.pathname.endsWith("report.private.html") && document.readyState == "complete"`)
	line := pagetest.Get[string](p, `document.querySelector("#logs[open] :target")?.textContent ?? ""`)
	assert.Contains(t, line, "app-c", "the link leads to %q", line)
	assert.Contains(t, line, text, "the link leads to %q", line)
	figure := pagetest.Get[string](p, `document.querySelector("figure").textContent`)
	for _, lane := range []string{"key svc/*", "key election/*", "watch of cfg/"} {
		if !strings.Contains(figure, lane) {
			t.Errorf("the run's first figure has no lane %q", lane)
		}
	}
	pagetest.Get[bool](p, `document.querySelectorAll("details").forEach(d => d.open = true), true`)
	p.Check()
	wantNoneOf(t, p, "violated a guarantee")
}

func wantNoneOf(t *testing.T, p *pagetest.Page, phrases ...string) {
	text := pagetest.Get[string](p, "document.body.innerText")
	for _, phrase := range phrases {
		if strings.Contains(text, " "+phrase) {
			t.Errorf("the page says %q", phrase)
		}
	}
}

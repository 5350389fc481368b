package zoo

import (
	"encoding/xml"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/show/pagetest"
)

// An audit says the same in all its forms, and each is well formed.
func TestAudit(t *testing.T) {
	b := All()[0]
	open, err := Find("22214")
	require.NoError(t, err)
	a := Audit{System: "etcd@v3.5.4", Version: "etcd 3.5.4", Began: time.Unix(1e9, 0), Took: time.Minute, Findings: []Finding{
		{Bug: b, Tally: Tally{Found: 1, Runs: 2}, Evidence: "a <b> | c", Run: "one"},
		{Bug: b, Tally: Tally{Runs: 2}, Run: "two"},
		{Bug: open, Evidence: "no time"},
		{Bug: b, Refused: "no such flag"},
	}}
	tests, err := a.JUnit()
	require.NoError(t, err)
	var suites struct {
		Tests    int `xml:"tests,attr"`
		Failures int `xml:"failures,attr"`
		Errors   int `xml:"errors,attr"`
	}
	err = xml.Unmarshal(tests, &suites)
	assert.NoError(t, err, "junit.xml")
	assert.Equal(t, 4, suites.Tests, "junit.xml")
	assert.Equal(t, 1, suites.Failures, "junit.xml")
	assert.Equal(t, 1, suites.Errors, "junit.xml")
	page, err := a.Page()
	require.NoError(t, err)
	for _, want := range []string{"1 found", "a &lt;b&gt; | c", `href="one/report.html"`, "no such flag", "v3.5.2: 3 of 3", "control: 0 of 3"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	text := a.Markdown()
	for _, want := range []string{`a &lt;b> \| c`, "not found", "inconclusive", "cannot be provoked"} {
		if !strings.Contains(text, want) {
			t.Errorf("the table lacks %q:\n%s", want, text)
		}
	}
	if n := strings.Count(text, "\n"); n != 6 {
		t.Errorf("%d lines for 4 bugs", n)
	}
	path := filepath.Join(t.TempDir(), "audit.html")
	require.NoError(t, os.WriteFile(path, page, 0o666))
	browser := pagetest.Start(t)
	for name, w := range pagetest.Windows() {
		p := browser.Open(t, "file://"+path, w)
		if *pictures != "" {
			p.Picture(filepath.Join(*pictures, "audit-"+name+".png"))
		}
		p.Check()
	}
}

var pictures = flag.String("pictures", "", "save a picture of each page in this directory")

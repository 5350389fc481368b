package report

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// A flood of markup stays text, keeps the page small, and does not displace the election.
func TestLogFlood(t *testing.T) {
	h, info := resultstest.Scene{Ops: 600, Duration: 30 * time.Second, Seed: 1}.Run()
	d, err := results.Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	var log []byte
	for i := range 4 * maxLogLines {
		log = fmt.Appendf(log, "%d <script>secret</script>%s\n", i, strings.Repeat(`"`, 400))
	}
	start, _ := h.PhaseStart("load")
	require.NoError(t, d.MakeDir("logs"))
	require.NoError(t, d.WriteFile("logs/n1.log", append(log, `{"msg":"n1 became leader at term 3"}`...)))
	require.NoError(t, d.WriteFile("logs/n1.times", fmt.Appendf(nil, "0 %d\n", start+time.Second)))
	for _, info.UserData = range []bool{false, true} {
		require.NoError(t, Render(d, h, summary.Of(h, info, resultstest.Checks), info))
		html, err := os.ReadFile(d.Path(results.ReportFile))
		require.NoError(t, err)
		if len(html) > 5e6 {
			t.Errorf("the page has %d bytes", len(html))
		}
		for part, want := range map[string]bool{
			"n1 became leader": true, "<script>secret": false,
			"secret": !info.UserData, "far from the faults are left out": !info.UserData,
		} {
			if bytes.Contains(html, []byte(part)) != want {
				t.Errorf("from a snapshot: %v; the page has %q: %v", info.UserData, part, !want)
			}
		}
	}
}

package results

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzRecord reads a record whose lines, plan and summary are anything: it is refused with an
// error, or read, and never more than that.
func FuzzRecord(f *testing.F) {
	for _, name := range []string{"ops.jsonl", "events.jsonl", "changes.jsonl", "passes.jsonl", "plan.json"} {
		b, err := os.ReadFile(filepath.Join("judge/testdata/recorded/isolate", name))
		require.NoError(f, err)
		f.Add(b[:min(len(b), 4000)])
	}
	f.Add([]byte(`{"verdict":"valid","ops":{"offered":-1},"checks":[null],"strikes":null}`))
	f.Add([]byte(`{"kind":"leads","at":1e30,"data":{"term":null}}` + "\n\x00"))
	d, err := Create(filepath.Join(f.TempDir(), "run"))
	require.NoError(f, err)
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, name := range []string{OpsFile, EventsFile, ChangesFile, PassesFile} {
			require.NoError(t, os.WriteFile(d.Path(name), text, 0o600))
			h, _, err := d.History()
			if err == nil {
				for _, e := range h.Events { // accessors must stand what the fields hold
					_, _ = e.InjectionNumber()
					e.Term()
					e.Measurement()
					e.Traffic()
					e.Survey()
					e.Injection()
					e.Bound()
					e.Sample()
				}
			}
			require.NoError(t, os.Remove(d.Path(name)))
		}
		for _, name := range []string{PlanName, SummaryFile} {
			require.NoError(t, os.WriteFile(d.Path(name), text, 0o600))
		}
		if s, err := d.ReadSummary(); err == nil {
			s.Unavailability.Slowest()
		}
		_, _, _ = d.Plan() // an error, or a plan
	})
}

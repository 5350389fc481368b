package results

import (
	"os"
	"path/filepath"
	"testing"
)

// FuzzRecord reads a record whose lines, plan and summary are anything: it is refused with an
// error, or read, and never more than that.
func FuzzRecord(f *testing.F) {
	for _, name := range []string{"ops.jsonl", "events.jsonl", "changes.jsonl", "passes.jsonl", "plan.json"} {
		b, err := os.ReadFile(filepath.Join("judge/testdata/recorded/isolate", name))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b[:min(len(b), 4000)])
	}
	f.Add([]byte(`{"verdict":"valid","ops":{"offered":-1},"checks":[null],"strikes":null}`))
	f.Add([]byte(`{"kind":"leads","at":1e30,"data":{"term":null}}` + "\n\x00"))
	d, err := Create(filepath.Join(f.TempDir(), "run"))
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, name := range []string{OpsFile, EventsFile, ChangesFile, PassesFile} {
			if err := os.WriteFile(d.Path(name), text, 0o600); err != nil {
				t.Fatal(err)
			}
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
			if err := os.Remove(d.Path(name)); err != nil {
				t.Fatal(err)
			}
		}
		for _, name := range []string{PlanName, SummaryFile} {
			if err := os.WriteFile(d.Path(name), text, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if s, err := d.ReadSummary(); err == nil {
			s.Unavailability.Slowest()
		}
		_, _, _ = d.Plan() // an error, or a plan
	})
}

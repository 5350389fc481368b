package results

import (
	"testing"

	"github.com/reckon-bench/reckon/internal/run/simversion"
)

func TestEverySimulatedPlanHasItsVersion(t *testing.T) {
	d := newDir(t.TempDir())
	for text, want := range map[string]string{
		`{"link_backend": "simulated"}`:                                             "1",
		`{"link_backend": "simulated", "flags": {"congestion-control": ["cubic"]}}`: "2",
		`{"link_backend": "simulated", "flags": {"congestion-control": ["host"]}}`:  "2",
		`{"link_backend": "simulated", "versions": {"simulator": "17"}}`:            "17",
		`{"link_backend": "netem"}`:                                                 "",
	} {
		if err := d.WriteFile(PlanName, []byte(text)); err != nil {
			t.Fatal(err)
		}
		if f, err := d.ReadPlan(); err != nil || f.Versions[simversion.Key] != want {
			t.Errorf("%s: got %v and %v, want version %q", text, f.Versions, err, want)
		}
	}
}

package index

import (
	"encoding/json"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestAStoredNightKeepsItsStatus(t *testing.T) {
	for stored, want := range map[string]results.Status{
		`{"fail_on_regression": true, "unusable": ["outage"]}`:         results.StatusValid, // up to efff503f
		`{"fail_on_regression": true, "unusable_history": ["outage"]}`: results.StatusUnknown,
	} {
		var b Baseline
		if err := json.Unmarshal([]byte(stored), &b); err != nil || b.Status() != want {
			t.Errorf("%s: got %s and the error %v, want %s", stored, b.Status(), err, want)
		}
	}
}

package validity

import (
	"errors"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestFailedHashNeedsAPlannedNodeAndInterval(t *testing.T) {
	for _, tc := range []struct {
		node  string
		every time.Duration
		want  bool
	}{{"n2", time.Second, true}, {"c1", time.Second, false}, {"n2", 0, false}} {
		r := modelRun()
		r.plan.Options.HashEvery = tc.every
		if got := r.hasValidSubject(history.NewHashFailed(tc.node, errors.New("refused"))); got != tc.want {
			t.Errorf("%s, every %v: got %t, want %t", tc.node, tc.every, got, tc.want)
		}
	}
}

package summary_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// A member that is silent while it is defragmented is said to be so, and one that is silent while another is, or for
// much longer, is not.
func TestDefragmentationIsNamed(t *testing.T) {
	for _, c := range []struct {
		member string
		took   time.Duration
		want   string
		noted  bool
	}{
		{"n2", 3 * time.Second, "3.00 s, n2", false},
		{"n3", 3 * time.Second, "3.00 s, n3", true},
		{"n2", 200 * time.Millisecond, "200 ms, n2", true},
	} {
		h, info := resultstest.Scene{Ops: 1000, Duration: 10 * time.Second, Seed: 1}.None()
		load, _ := h.PhaseStart("load")
		from := load + 4*time.Second
		for i := range h.Ops {
			if o := &h.Ops[i]; o.Via == "n2" && o.Due >= from && o.Due < from+3*time.Second {
				o.Outcome = history.Unknown
				o.Member = ""
				o.Error = "context deadline exceeded"
			}
		}
		h.Events = append(h.Events, history.NewDefragmented("n1", 20*time.Millisecond, nil).When(load+time.Second),
			history.NewDefragmented(c.member, c.took, nil).When(from+c.took))
		slices.SortStableFunc(h.Events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
		s := summary.Of(h, info, nil)
		noted := slices.ContainsFunc(s.Notes, func(n string) bool { return strings.HasPrefix(n, "n2 did not answer") })
		shows(t, s, "defragmentation: "+c.want+", the longest of 2")
		if noted != c.noted {
			t.Errorf("%s for %v: the notes are %q", c.member, c.took, s.Notes)
		}
	}
}

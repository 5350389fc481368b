package judge

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

// subjectsWithWorkers returns the recorded runs that have passes.
func subjectsWithWorkers(t *testing.T) []subject {
	all := slices.DeleteFunc(subjectsOf(t), func(s subject) bool { return len(s.honest.Passes) == 0 })
	if len(all) == 0 {
		t.Fatal("no recorded run has workers")
	}
	return all
}

// The files checked are the planned trees of all completed verify passes, and what the workers found beside them.
func TestCheckedFilesAgreeWithPlan(t *testing.T) {
	for _, s := range subjectsWithWorkers(t) {
		h := s.history(t)
		var want, distinct int64
		largest := map[string]int64{}
		var last *history.PassNode
		for _, pass := range h.Passes {
			for i, n := range pass.Nodes {
				if pass.Command != "verify" || n.Completed == 0 {
					continue
				}
				tree := n.Extra
				for _, w := range s.p.Workloads {
					files, _, _, _ := worker.TreeOf(w.Value, n.Node, pass.Number)
					tree += files
				}
				want += tree
				largest[n.Node] = max(largest[n.Node], tree)
				last = &pass.Nodes[i]
			}
		}
		for _, files := range largest {
			distinct += files
		}
		if got := summary.Of(h, summary.InfoOfPlan(s.p, s.file, nil), nil).Kibishii.Distinct; got != distinct {
			t.Errorf("%s: %d distinct files, want %d", s.name, got, distinct)
		}
		checked := func() int64 { return summary.Of(h, summary.InfoOfPlan(s.p, s.file, nil), nil).Kibishii.Checked }
		got := checked()
		require.Equal(t, want, got, s.name)
		require.NotZero(t, want, s.name)
		last.Files--
		if got := checked(); got != want-1 {
			t.Errorf("%s: %d files were checked after a worker skipped one of %d", s.name, got, want)
		}
	}
}

// Workers go on while the load's last operations wait for their timeout, but not after that.
func TestPassDuringLongDrain(t *testing.T) {
	s := subjectsWithWorkers(t)[0]
	for offset, wantLate := range map[time.Duration]bool{-time.Second: false, time.Second: true} {
		h := s.history(t)
		i := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Begins("settle") })
		for k := i; k < len(h.Events); k++ {
			h.Events[k].At += 5 * time.Second
		}
		pass := &h.Passes[0]
		pass.Call = h.Events[i].At + offset
		pass.Return = pass.Call
		late := slices.ContainsFunc(validity.Violated(s.p, h), func(d validity.Defect) bool {
			return strings.Contains(d.String(), "pass "+pass.ID+" is of the load")
		})
		if late != wantLate {
			t.Errorf("a pass called %v after the drain ended: late is %v", offset, late)
		}
	}
}

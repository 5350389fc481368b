package judge

import (
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

// leaveUnended takes the end from the first verify that is called after that many seconds of the load. If it is lost,
// no worker has started it.
func leaveUnended(after float64, isLost bool) func(*history.History) {
	return func(h *history.History) {
		load, _ := h.PhaseStart("load")
		p := &h.Passes[slices.IndexFunc(h.Passes, func(p history.Pass) bool {
			return p.Command == "verify" && (p.Call-load).Seconds() > after
		})]
		p.Outcome = history.Unknown
		p.Error = "context deadline exceeded"
		p.Counts = nil
		if isLost {
			*p = history.Pass{
				ID: p.ID, Command: p.Command, Number: p.Number, Stage: p.Stage, Call: p.Call, Return: p.Return,
			}
			h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool { return e.Pass == p.ID })
		}
	}
}

// The burst lasts from 6.3 to 10.2 s.
func TestAPassThatRunsOutOfTimeIsExcusedOnlyDuringABurst(t *testing.T) {
	dir := disturbedRecord(t, "cpu60x4")
	for name, tc := range map[string]struct {
		edits []func(*history.History)
		want  string
	}{
		"during the burst":    {edits(leaveUnended(6.3, false)), "INCONCLUSIVE  Reason: verify"},
		"before it":           {edits(leaveUnended(1, false)), "INVALID"},
		"during and after it": {edits(leaveUnended(6.3, false), leaveUnended(11, false)), "INVALID"},
		"a lost command":      {edits(leaveUnended(6.3, true)), "INVALID"},
		"and then a lost one": {edits(leaveUnended(6.3, false), leaveUnended(8, true)), "INVALID"},
	} {
		s := summariseDir(t, dir, func(h *history.History) {
			for _, edit := range tc.edits {
				edit(h)
			}
		})
		if !strings.HasPrefix(s.Answer, tc.want) {
			t.Errorf("%s: got %q, want %q", name, s.Answer, tc.want)
		}
		if want := tc.want != "INVALID"; s.TooBusy != want {
			t.Errorf("%s: got too busy = %t, want %t", name, s.TooBusy, want)
		}
	}
}

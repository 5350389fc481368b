package judge

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

// simulated is a simulated run with two clients, whose leader was killed.
const simulated = "testdata/simulated/leader"

// The record of a simulated run is compared with its plan as that of a real one is. Stories and lies are told
// about it as well.
func TestSimulatedRecord(t *testing.T) {
	s := subjectAt(t, simulated)
	v, why, _ := s.verdict(t, s.history(t))
	require.Equal(t, results.StatusValid, v, "as recorded it is %s: %s", v, why)
	require.True(t, s.p.Simulated, "as recorded it is %s: %s", v, why)
	for _, c := range []plant{
		{"the fault was healed too early", validity.Injections, func(h *history.History) { at(h, history.Healed, -500*time.Millisecond) }},
		{"an operation is missing", validity.Clients, func(h *history.History) {
			i := slices.IndexFunc(h.Ops, func(o history.Op) bool { return o.Stage == history.Load && o.Kind == history.Read })
			h.Ops = slices.Delete(h.Ops, i, i+1)
		}},
	} {
		h := s.history(t)
		c.do(h)
		adapt(h)
		v, why, found := s.verdict(t, h)
		assert.NotEqual(t, results.StatusValid, v,
			"%s: %s; want the validity check %s violated, found %v", c.name, why, c.want, found)
		assert.True(t, slices.ContainsFunc(found, func(d validity.Defect) bool { return d.Check == c.want }),
			"%s: %s, %s; want the validity check %s violated, found %v", c.name, v, why, c.want, found)
	}
}

// A client whose clock is a little off is no fault of the store's, whatever else is: no check may call the run invalid. One
// stale answer is.
func TestClockThatIsOff(t *testing.T) {
	s := subjectAt(t, simulated)
	noticed := 0
	for _, ms := range []time.Duration{-1000, -100, -40, -5, 5, 20, 50, 100, 300} {
		h := s.history(t)
		for i := range h.Ops {
			if o := &h.Ops[i]; o.Client == "c2" {
				o.Call = o.Call + ms*time.Millisecond
				o.Return = o.Return + ms*time.Millisecond
			}
		}
		for _, c := range s.p.Checks() {
			switch r := runRecovering(t.Context(), c, h); r.Verdict {
			case check.Invalid:
				t.Errorf("%d ms off: %s: %s", ms, r.Name, r.Detail)
			case check.Unknown:
				noticed++
			}
		}
	}
	if noticed == 0 {
		t.Error("no clock was noticed to be off")
	}
	h := s.history(t)
	if !stale(h) {
		t.Fatal("no read could be stale")
	}
	if !slices.ContainsFunc(s.p.Checks(), func(c reckon.Check) bool { return runRecovering(t.Context(), c, h).Verdict == check.Invalid }) {
		t.Error("a stale read is excused")
	}
}

// Verdicts of releases that did not count what became of acknowledged writes are drawn again with that.
func TestRedrawOldVerdicts(t *testing.T) {
	dir := copied(t, "testdata/kinds/etcd")
	p, _, err := dir.Plan()
	require.NoError(t, err)
	h, _, err := dir.History()
	require.NoError(t, err)
	var now *check.Kept
	var old []check.Result
	for i, r := range runChecks(t.Context(), p.Checks(), h) {
		if old = append(old, r); r.Name == "revisions" {
			now = r.Kept
			old[i].Kept = nil
		}
	}
	require.NoError(t, testJudge.Redraw(dir, old))
	s, err := dir.ReadSummary()
	i := slices.IndexFunc(s.Checks, func(r check.Result) bool { return r.Name == "revisions" })
	if assert.NoError(t, err) {
		if assert.NotNil(t, now) {
			if assert.NotNil(t, s.Checks[i].Kept) {
				assert.Equal(t, *now, *s.Checks[i].Kept)
			}
		}
	}
}

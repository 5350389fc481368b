package gate

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A driftHistory has one configuration, whose outage grows by 0.3 % a night. The baseline alone never shows that.
type driftHistory struct {
	*nightly
	adjust   []adjustment
	statuses string
	last     *index.Index
}

func newDriftHistory(t *testing.T, adjust ...adjustment) *driftHistory {
	return &driftHistory{nightly: &nightly{TB: t, seed: 1}, adjust: adjust}
}

func (h *driftHistory) runUntil(last int) {
	for h.count < last {
		h.last = h.next(func(n int, s *settings) {
			s.targetOnly = true
			s.noise = 0.01
			s.timeout = 1 + 0.003*float64(n)
			s.request.Measures = []string{"outage"}
			for _, a := range h.adjust {
				if a.from <= n && n <= a.to {
					a.do(s)
				}
			}
		})
		h.statuses += fmt.Sprint(h.last.Baseline.Status().Exit())
	}
}

// expect runs up to the last night, and checks the status of all nights from the first.
func (h *driftHistory) expect(first, last, status int) {
	h.Helper()
	h.runUntil(last)
	if strings.Trim(h.statuses[first-1:last], fmt.Sprint(status)) != "" {
		h.Errorf("got the statuses %s, want %d from night %d to %d", h.statuses, status, first, last)
	}
}

// expectReference checks the last night's reference, and that its nights are kept.
func (h *driftHistory) expectReference(first, last int) {
	h.Helper()
	var got, want []string
	for _, c := range h.last.Baseline.Changes {
		for _, n := range h.kept {
			if slices.ContainsFunc(c.FirstNights, n.Started.Equal) && slices.Contains(h.last.Baseline.Needed, n.path) {
				got = append(got, n.path)
			}
		}
	}
	for n := first; n <= last; n++ {
		want = append(want, fmt.Sprint("c", n))
	}
	if !slices.Equal(got, want) {
		h.Errorf("night %d: got the reference %v, want %v", h.count, got, want)
	}
}

func (h *driftHistory) expectText(text string, want bool) {
	h.Helper()
	says := describe(h.last)
	for _, c := range h.last.Baseline.Changes {
		says += "\n" + c.Summary()
	}
	if strings.Contains(says, text) != want {
		h.Errorf("night %d: want %q: %t, in\n%s", h.count, text, want, says)
	}
}

func scaleTimeout(factor float64) func(*settings) { return func(s *settings) { s.timeout *= factor } }

func TestASlowDriftFails(t *testing.T) {
	t.Parallel()
	h := newDriftHistory(t, adjustment{61, 70, func(s *settings) { s.timeout = 1.08 }})
	h.expect(1, 38, 0)
	h.expect(50, 60, 1)
	h.expectReference(1, 10)
	h.expectText("a slow drift since the night c1 of", true)
	h.expectText("tag: c10, now c60", true)
	if got := h.last.Baseline.Matrices; got != referenceSize {
		t.Errorf("got %d nights in the comparison, want %d", got, referenceSize)
	}
	h.expect(61, 70, 0)
}

func TestADriftInStarvedRunsIsInconclusive(t *testing.T) {
	t.Parallel()
	newDriftHistory(t, adjustment{52, 52, starve}).expect(52, 52, 3)
}

func TestAnAcceptedDriftBeginsANewReference(t *testing.T) {
	t.Parallel()
	luckyNight := together(accept, luckyFirstRun) // it is not significant
	for _, do := range []func(*settings){accept, luckyNight} {
		h := newDriftHistory(t, adjustment{52, 52, do})
		h.expect(50, 51, 1)
		h.expect(52, 70, 0)
		h.expectReference(52, 61)
	}
}

// The accepted step is too small to be significant, but the drift before it adds to it.
func TestEveryAcceptBeginsANewReference(t *testing.T) {
	t.Parallel()
	for name, night := range map[string]func(*settings){
		"unchanged":    accept,
		"inconclusive": together(accept, func(s *settings) { s.targetInconclusive = true }),
	} {
		t.Run(name, func(t *testing.T) {
			h := newDriftHistory(t, adjustment{30, 30, night})
			h.expect(1, 31, 0)
			if got := h.last.Baseline.Changes[0].Runs[0]; got < 29*3 {
				t.Errorf("got %d runs in the baseline, want those of all earlier nights", got)
			}
			h.expect(32, 62, 0)
			h.expect(82, 85, 1)
		})
	}
}

func TestADriftIsAcceptedAfterLaterNightsFailed(t *testing.T) {
	t.Parallel()
	h := newDriftHistory(t)
	h.expect(50, 54, 1)
	i := slices.IndexFunc(h.kept, func(n *night) bool { return n.path == "c52" })
	n := h.kept[i]
	n.Baseline.Accept = true
	c := newComparer(n)
	c.earlier = h.kept[:i]
	h.must(c.compare(h.cells(settings{targetOnly: true, repeats: 3})))
	n.assignChanges()
	h.expect(55, 70, 0)
	h.expectReference(52, 61)
}

func TestALastingGainBeginsANewReference(t *testing.T) {
	t.Parallel()
	h := newDriftHistory(t, adjustment{12, 70, scaleTimeout(0.5)})
	h.expect(1, 50, 0)
	h.expect(64, 70, 1)
	h.expectReference(12, 21)
}

func TestAFasterRunnerIsNoDrift(t *testing.T) {
	t.Parallel()
	steady := adjustment{1, 70, func(s *settings) { s.timeout = 1 }}
	faster := func(s *settings) {
		s.timeout = 0.7
		s.processor = "faster"
	}
	newDriftHistory(t, steady, adjustment{21, 70, faster}).expect(1, 70, 0)
	h := newDriftHistory(t, steady, adjustment{21, 27, faster})
	h.expect(1, 70, 0)
	h.expectReference(1, 10)
}

func TestAMissingRowKeepsItsReference(t *testing.T) {
	t.Parallel()
	for name, missing := range map[string]func(*settings){
		"removed": func(s *settings) {
			s.targetOnly = false
			s.loop = "poisson"
			s.rates = "100, 400"
		},
		"inconclusive": func(s *settings) { s.targetInconclusive = true },
		"not gated":    gating("p99"),
	} {
		t.Run(name, func(t *testing.T) {
			h := newDriftHistory(t, adjustment{36, 39, missing})
			h.expect(52, 70, 1)
			h.expectReference(1, 10)
		})
	}
}

func TestTheReferenceOfARemovedRowIsDroppedInTheEnd(t *testing.T) {
	t.Parallel()
	h := newDriftHistory(t, adjustment{12, 70, func(s *settings) {
		s.targetOnly = false
		s.loop = "poisson"
		s.rates = "100, 400"
		s.repeats = 1
	}})
	for _, last := range []int{41, 42} {
		h.runUntil(last)
		if got, want := slices.Contains(h.last.Baseline.Needed, "c1"), last == 41; got != want {
			t.Errorf("night %d needs the first night: got %t, want %t", last, got, want)
		}
	}
}

func TestAnExistingHistoryTakesItsReferenceFromTheBaseline(t *testing.T) {
	t.Parallel()
	h := newDriftHistory(t,
		adjustment{1, 45, func(s *settings) { s.timeout = 1 }},
		adjustment{1, 40, func(s *settings) { s.stored = func(c *index.Change) { c.FirstNights = nil } }})
	h.runUntil(45)
	h.expectReference(11, 20)
	h.expectText("begins again", false)
}

func TestALostReferenceBeginsAgain(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(*driftHistory){
		"deleted": func(h *driftHistory) { h.kept = h.kept[referenceSize:] },
		"redefined": func(h *driftHistory) {
			for _, n := range h.kept[:referenceSize] {
				r := n.resultsInOrder()[0]
				r.outdated = true
				delete(r.runs[0].Values, measure.Outage)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newDriftHistory(t, adjustment{1, 70, func(s *settings) { s.timeout = 1 }})
			h.runUntil(45)
			lose(h)
			h.expect(46, 46, 0)
			h.expectText("begins again", true)
			h.expect(47, 47, 0)
			h.expectText("begins again", false)
			h.expectReference(16, 25)
		})
	}
}

// Against ten nights that were a little lucky, a noisy night would fail more often than it does against thirty.
func TestANightIsNoDriftWhileTheBaselineStays(t *testing.T) {
	t.Parallel()
	h := newDriftHistory(t, adjustment{1, 70, func(s *settings) {
		s.run = func(repeat int, r *archive.Record) { setOutage(r, 1000+float64(10*repeat)+float64(s.seed%10)) }
	}}, adjustment{11, 20, func(s *settings) {
		s.run = func(repeat int, r *archive.Record) { setOutage(r, 1050+float64(10*repeat)+float64(s.seed%10)) }
	}}, adjustment{31, 31, func(s *settings) {
		s.run = func(repeat int, r *archive.Record) { setOutage(r, 1150+float64(repeat)) }
	}})
	h.expect(1, 31, 0)
}

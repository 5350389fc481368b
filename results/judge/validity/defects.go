package validity

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A defectList collects the defects of a run.
type defectList struct {
	run        *runRecord
	violations []Defect
}

// maxListedDefects is how many violations of one check are listed individually.
const maxListedDefects = 3

// harnessDefect records a violation that the harness, a busy machine, slow links or a fault can cause. A faulty store
// may cause it too.
func (r *defectList) harnessDefect(n Name, format string, args ...any) {
	r.violations = append(r.violations, Defect{Check: n, Why: fmt.Sprintf(format, args...)})
}

// recordDefect records a violation that makes the recorded operations unreliable. It overrides failed checks, so a
// faulty store must be unable to cause it.
func (r *defectList) recordDefect(n Name, format string, args ...any) {
	r.violations = append(r.violations, Defect{Check: n, Why: fmt.Sprintf(format, args...), Record: true})
}

// storeDefect records a violation that only the store can cause. finding is that of Defect.
func (r *defectList) storeDefect(n Name, finding, format string, args ...any) {
	r.violations = append(r.violations, Defect{Check: n, Why: fmt.Sprintf(format, args...), Finding: finding})
}

// answerDefect records an impossible field in an answer of the member. reckon's own clients record what the store
// sent, but a client program may have reported it wrongly.
func (r *defectList) answerDefect(n Name, member, format string, args ...any) {
	if r.run.plan.Options.ClientCmd != "" {
		r.recordDefect(n, format, args...)
		return
	}
	r.storeDefect(n, cmp.Or(member, "the store")+" sent an impossible answer", format, args...)
}

// defects returns the first few violations of each check and cause, and how many more there are.
func (r *defectList) defects() []Defect {
	slices.SortStableFunc(r.violations, func(a, b Defect) int {
		return cmp.Compare(slices.Index(Names, a.Check), slices.Index(Names, b.Check))
	})
	type kind struct {
		check         Name
		record, store bool
	}
	count, lastListed := map[kind]int{}, map[kind]int{}
	var all []Defect
	for _, d := range r.violations {
		k := kind{d.Check, d.Record, d.Finding != ""}
		count[k]++
		if count[k] <= maxListedDefects {
			lastListed[k] = len(all)
			all = append(all, d)
		}
	}
	for k, i := range lastListed {
		if more := count[k] - maxListedDefects; more > 0 {
			all[i].Why += fmt.Sprintf(", and %d more of the kind", more)
		}
	}
	return all
}

// checkExactlyOnce checks that got has each name in want exactly once, and no other name.
func (r *defectList) checkExactlyOnce(n Name, what string, got, want []string) {
	got, want = slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))
	for _, w := range want {
		switch count := countOf(got, w); {
		case count == 0:
			r.harnessDefect(n, "%s of %s is missing", what, w)
		case count > 1:
			r.harnessDefect(n, "%s of %s is recorded %d times", what, w, count)
		}
	}
	for _, g := range slices.Compact(got) {
		if !slices.Contains(want, g) {
			r.harnessDefect(n, "%s of %q is recorded, which the plan does not have", what, g)
		}
	}
}

// checkAscending checks that the named quantiles of the event are present and do not decrease.
func (r *defectList) checkAscending(n Name, e history.Event, names ...string) {
	last := 0.
	for _, name := range names {
		v, ok := e.Data[name]
		if !ok || v < last {
			r.harnessDefect(n, "event %q of %q has %s %v, which cannot be below %v", e.Kind, e.Subject, name, v, last)
		}
		last = v
	}
}

// checkInPhase checks that the event happened between the starts of the two phases.
func (r *defectList) checkInPhase(n Name, e history.Event, from, to history.PhaseName) {
	if e.At < r.run.phaseStart[from] || e.At > r.run.phaseStart[to] {
		r.harnessDefect(n, "event %q of %q is of %s, outside phase %s", e.Kind, e.Subject, r.run.loadTime(e.At), from)
	}
}

func countOf(all []string, name string) (n int) {
	for _, a := range all {
		if a == name {
			n++
		}
	}
	return n
}

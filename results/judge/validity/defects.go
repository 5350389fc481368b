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
func (l *defectList) harnessDefect(n Name, format string, args ...any) {
	l.violations = append(l.violations, Defect{Check: n, Why: fmt.Sprintf(format, args...)})
}

// recordDefect records a violation that makes the recorded operations unreliable. It overrides failed checks, so a
// faulty store must be unable to cause it.
func (l *defectList) recordDefect(n Name, format string, args ...any) {
	l.violations = append(l.violations, Defect{Check: n, Why: fmt.Sprintf(format, args...), Record: true})
}

// storeDefect records a violation that only the store can cause. finding is that of Defect.
func (l *defectList) storeDefect(n Name, finding, format string, args ...any) {
	l.violations = append(l.violations, Defect{Check: n, Why: fmt.Sprintf(format, args...), Finding: finding})
}

// answerDefect records an impossible field in an answer of the member. reckon's own clients record what the store
// sent, but a client program may have reported it wrongly.
func (l *defectList) answerDefect(n Name, member, format string, args ...any) {
	if l.run.plan.Options.ClientCmd != "" {
		l.recordDefect(n, format, args...)
		return
	}
	l.storeDefect(n, cmp.Or(member, "the store")+" sent an impossible answer", format, args...)
}

// defects returns the first few violations of each check and cause, and how many more there are.
func (l *defectList) defects() []Defect {
	slices.SortStableFunc(l.violations, func(a, b Defect) int {
		return cmp.Compare(slices.Index(Names, a.Check), slices.Index(Names, b.Check))
	})
	type kind struct {
		check         Name
		record, store bool
	}
	count := map[kind]int{}
	lastListed := map[kind]int{}
	var all []Defect
	for _, d := range l.violations {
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
func (l *defectList) checkExactlyOnce(n Name, what string, got, want []string) {
	got = slices.Sorted(slices.Values(got))
	want = slices.Sorted(slices.Values(want))
	for _, w := range want {
		switch count := countOf(got, w); {
		case count == 0:
			l.harnessDefect(n, "%s of %s is missing", what, w)
		case count > 1:
			l.harnessDefect(n, "%s of %s is recorded %d times", what, w, count)
		}
	}
	for _, g := range slices.Compact(got) {
		if !slices.Contains(want, g) {
			l.harnessDefect(n, "%s of %q is recorded, which the plan does not have", what, g)
		}
	}
}

// checkAscending checks that the named quantiles of the event are present and do not decrease.
func (l *defectList) checkAscending(n Name, e history.Event, names ...string) {
	last := 0.
	for _, name := range names {
		v, ok := e.Data[name]
		if !ok || v < last {
			l.harnessDefect(n, "event %q of %q has %s %v, which cannot be below %v", e.Kind, e.Subject, name, v, last)
		}
		last = v
	}
}

// checkInPhase checks that the event happened between the starts of the two phases.
func (l *defectList) checkInPhase(n Name, e history.Event, from, to history.PhaseName) {
	if e.At < l.run.phaseStart[from] || e.At > l.run.phaseStart[to] {
		l.harnessDefect(n, "event %q of %q is of %s, outside phase %s", e.Kind, e.Subject, l.run.loadTime(e.At), from)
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

package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/numbers"
)

// leases says how many ended early, and how long after their fault unless faults overlap.
func leases(l *results.EndedLeases, overlap bool) []string {
	if l == nil || l.N == 0 {
		return nil
	}
	say := fmt.Sprintf("%s of %s leases ended against their clients' will, as renewals did not get through", amount.Count(l.N), amount.Count(l.Of))
	if l.Last > 0 && !overlap {
		after := slices.Compact([]string{amount.Length(l.First), amount.Length(l.Last)})
		say += ", " + strings.Join(after, " to ") + " after the start of the preceding fault"
	}
	if l.Leaving > 0 {
		who := map[bool]string{true: "each", false: amount.Count(l.Leaving) + " of them"}[l.Leaving == l.N]
		say += "; " + who + " ran out in the last renewal, after which the workload lets a lease expire"
	}
	return []string{say + "."}
}

func denied(l *results.EndedLeases) []string {
	if l == nil || l.Denied == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s of the keep-alives%stold that their lease was gone, though it lived on.",
		amount.Count(l.Denied), be(l.Denied))}
}

func outlived(f results.Findings) []string {
	if f.Leases == nil || f.Leases.Outlived == 0 {
		return nil
	}
	say := "Keys outlived their leases' time to live by up to " + amount.Length(f.Leases.Outlived)
	if f.Leases.Overdue >= f.Leases.Outlived {
		say = "Keys outlived their leases' time to live, one by at least " + amount.Length(f.Leases.Outlived)
	}
	if f.Changes != nil && *f.Changes > 0 {
		say += " (it starts anew with each leader)"
	}
	if n := f.Leases.Remain; n > 0 {
		say += ", and at least " + amount.Count(n) + be(n) + "still there when the run ended"
		if f.Leases.Overdue < f.Leases.Outlived {
			say += ", up to " + amount.Length(f.Leases.Overdue) + " overdue"
		}
	}
	return []string{say + "."}
}

func unfenced(u *check.Unfenced) []string {
	if u == nil {
		return nil
	}
	return []string{fmt.Sprintf("%s of %s acknowledged writes without a fencing token took effect after the client had lost its lock "+
		"(the workload had paused %s of these holders on purpose).",
		amount.Count(u.Late), amount.Count(u.Writes), amount.Count(u.Paused))}
}

// lockWait returns a sentence on waits for locks, which gaps exclude.
func lockWait(s results.Summary) []string {
	f := s.Findings
	if f.LockWait == 0 {
		return nil
	}
	say := "Clients waited up to " + amount.Length(f.LockWait) + " for a lock"
	switch {
	case f.Away() == nil && f.WithWaits == nil:
		say += ", which is no outage"
	case f.Away() != nil && numbers.Unprobed(s): // real runs report the prober's reads instead
		say += ". Requests that need no lock were not measured, and may have been served"
	}
	return []string{say + "."}
}

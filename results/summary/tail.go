package summary

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
)

// Tail describes the harness' share of the p99 latency before any fault. It returns "" for a simulated run, and if no
// operation was acknowledged before the fault.
func Tail(s results.Summary) string {
	before, lag := s.Latency.Before, s.Load.InP99
	if before == nil || lag == nil || before.P99 == 0 || s.Links.Backend == results.Simulated {
		return ""
	}
	say := "Of the p99"
	if s.FaultFrom != nil {
		say += " before the fault"
	}
	say += fmt.Sprintf(" (%s), %s (%s) is the load generator's lag, not the store's.",
		amount.Length(before.P99), amount.Length(*lag), amount.Share(*lag/before.P99))
	if late := s.Links.Late; late != nil && late.P99 > 0 {
		say += fmt.Sprintf(" The links add up to %s at p99 to each packet, and a write needs at least four in a row.",
			amount.Length(late.P99/1e3))
	}
	if waited, ok := s.Host["psi_cpu_pct"]; ok && s.Links.Backend != "" {
		say += fmt.Sprintf(" reckon also shares the processors with the store, and some task waited for one %s of the time",
			amount.Share(waited.Mean/100))
		if waited.Mean >= pressureFrom {
			say += ": more than half of this p99 may be due to that, so do not quote it as the store's"
		}
		say += "."
	}
	return say
}

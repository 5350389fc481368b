package summary

import (
	"github.com/reckon-bench/reckon/internal/result/scorecard"
	"github.com/reckon-bench/reckon/results"
)

// The functions of this file give other programs the text of the scorecard's rows.

// Sentences returns the status and the headline of a run, as in Summary.Answer.
func Sentences(s results.Summary) string { return scorecard.Answer(s) }

// Acted returns the indexes in Summary.Strikes of the faults that took effect.
func Acted(s results.Summary) (strikes []int) { return scorecard.Injected(s) }

// Name returns whose outage it was: "writes", "c2", "writes of london (c3)" or "through n2". It returns "" for all
// operations of all clients.
func Name(s results.Summary, d results.Downtime) string { return scorecard.Whose(s, d) }

// Place returns the client, region or node that had an outage. A client comes with its region: "london (c3)".
func Place(s results.Summary, d results.Downtime) string { return scorecard.Place(s, d) }

// When returns when an outage began: "from 10.0 s".
func When(s results.Summary, d results.Downtime) string { return scorecard.When(s, d) }

// Faults names the faults that overlap an outage or precede it: "faults 3, 5". It returns "" if the run has only one.
func Faults(s results.Summary, d results.Downtime) string { return scorecard.FaultsOf(s, d) }

// None returns the text to show instead of the longest outage if clients had none, and the longest gap in milliseconds.
func None(s results.Summary) (text string, gap float64) {
	return s.Findings.NoOutage(), scorecard.LongestGap(s)
}

// RecoveryWords returns the time to recover from fault i, or "" if that was not measured.
func RecoveryWords(s results.Summary, i int) string { return scorecard.RecoveryText(s, i) }

// Shown returns Summary.Degradation without the share before the fault, if the store was already down then.
func Shown(s results.Summary) results.Degradation { return scorecard.Degradation(s) }

// Tail returns the load generator's share of the p99 latency before any fault. It returns "" for a simulated run, and
// if no operation was acknowledged before the fault.
func Tail(s results.Summary) string { return scorecard.LagText(s) }

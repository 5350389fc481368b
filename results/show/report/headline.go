package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

// subtitle describes the setup of the run: "etcd 3.7.3, built in · 3 nodes · 20 ms apart · 100
// operations/s for 30 s · seed 1 · 19 December 2026".
func subtitle(s results.Summary, info summary.Info) string {
	items := []string{info.Fact("Versions", "system")}
	if n := len(info.Nodes); n > 0 {
		plural := "s"
		if n == 1 {
			plural = ""
		}
		if info.Elsewhere { // the cluster may have others
			items = append(items, fmt.Sprintf("%d member%s observed", n, plural))
		} else {
			items = append(items, fmt.Sprintf("%d node%s", n, plural))
		}
	}
	items = append(items, nodeDelayText(info.Setup()), loadText(s), fmt.Sprintf("seed %d", s.Seed))
	if at, err := time.Parse(time.RFC3339, info.Fact("Machine", "started")); err == nil && at.Year() > 1 {
		items = append(items, at.Format("2 January 2006"))
	}
	return strings.Join(slices.DeleteFunc(items, func(t string) bool { return t == "" }), " · ")
}

// loadText describes the load: "100 operations/s for 30 s".
func loadText(s results.Summary) string {
	seconds := human.Number(s.LoadEnd)
	switch {
	case !slices.ContainsFunc(s.Phases, func(p results.PhaseAt) bool { return p.Name == "load" }):
		return "no load"
	case s.Load.InFlight > 0:
		return fmt.Sprintf("%s in flight for %s s", human.Count(s.Load.InFlight), seconds)
	case s.Ops.Offered > 0 && slices.ContainsFunc(s.Injections, results.Injection.IsSpike):
		return fmt.Sprintf("on average %s operations/s for %s s", human.Number(s.Throughput.Offered), seconds)
	case s.Ops.Offered > 0:
		return fmt.Sprintf("%s operations/s for %s s", human.Number(s.Throughput.Offered), seconds)
	}
	return seconds + " s of load"
}

// nodeDelayText describes the one-way delay between nodes. It returns "" if no link between them has a delay.
func nodeDelayText(s results.Setup) string {
	if s.Nodes < 2 || s.LinkLatency == nil || s.LinkLatency[1] == 0 {
		return ""
	}
	return scorecard.LengthRange(*s.LinkLatency) + " apart"
}

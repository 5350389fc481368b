package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/summary"
)

// subtitle describes the setup of the run: "etcd 3.7.3, built in · 3 nodes · 20 ms apart · 100
// operations/s for 30 s · seed 1 · 19 December 2026".
func subtitle(s results.Summary, info summary.Info) string {
	say := []string{factValue(info, "Versions", "system")}
	if n := len(info.Nodes); n > 0 {
		plural := "s"
		if n == 1 {
			plural = ""
		}
		if info.Elsewhere { // the cluster may have others
			say = append(say, fmt.Sprintf("%d member%s observed", n, plural))
		} else {
			say = append(say, fmt.Sprintf("%d node%s", n, plural))
		}
	}
	say = append(say, nodeDelayText(info))
	loaded := slices.ContainsFunc(s.Phases, func(p results.PhaseAt) bool { return p.Name == "load" })
	if n := s.Load.InFlight; !loaded {
		say = append(say, "no load")
	} else if n > 0 {
		say = append(say, fmt.Sprintf("%s in flight for %s s", amount.Count(n), amount.Number(s.LoadEnd)))
	} else if s.Ops.Offered > 0 {
		say = append(say, fmt.Sprintf("%s operations/s for %s s", amount.Number(s.Throughput.Offered), amount.Number(s.LoadEnd)))
	} else {
		say = append(say, amount.Number(s.LoadEnd)+" s of load")
	}
	say = append(say, fmt.Sprintf("seed %d", s.Seed))
	if at, err := time.Parse(time.RFC3339, factValue(info, "Machine", "started")); err == nil && at.Year() > 1 {
		say = append(say, at.Format("2 January 2006"))
	}
	return strings.Join(slices.DeleteFunc(say, func(t string) bool { return t == "" }), " · ")
}

func factValue(info summary.Info, group, name string) string {
	for _, f := range info.Facts {
		if f.Group == group && f.Name == name {
			return f.Value
		}
	}
	return ""
}

// nodeDelayText describes the one-way delay between members. It returns "" if no link between them has a delay.
func nodeDelayText(info summary.Info) string {
	least, most := time.Duration(-1), time.Duration(0)
	for path, shape := range info.Links {
		if slices.Contains(info.Nodes, path.From) && slices.Contains(info.Nodes, path.To) {
			if least < 0 || shape.Delay < least {
				least = shape.Delay
			}
			most = max(most, shape.Delay)
		}
	}
	switch {
	case most == 0:
		return ""
	case least == most:
		return amount.Duration(most) + " apart"
	}
	return fmt.Sprintf("%s to %s apart", amount.Duration(least), amount.Duration(most))
}

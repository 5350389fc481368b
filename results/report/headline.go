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

// subtitle says of what the numbers are: "etcd 3.7.3, built in · 3 nodes · 20 ms apart · 100
// operations/s for 30 s · seed 1 · 19 December 2026".
func subtitle(s results.Summary, info summary.Info) string {
	say := []string{fact(info, "Versions", "system")}
	if n := len(info.Nodes); n > 0 {
		plural := map[bool]string{false: "s"}[n == 1]
		if info.Elsewhere { // the cluster may have others
			say = append(say, fmt.Sprintf("%d member%s observed", n, plural))
		} else {
			say = append(say, fmt.Sprintf("%d node%s", n, plural))
		}
	}
	say = append(say, apart(info))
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
	if at, err := time.Parse(time.RFC3339, fact(info, "Machine", "started")); err == nil && at.Year() > 1 {
		say = append(say, at.Format("2 January 2006"))
	}
	return strings.Join(slices.DeleteFunc(say, func(t string) bool { return t == "" }), " · ")
}

func fact(info summary.Info, group, name string) string {
	for _, f := range info.Facts {
		if f.Group == group && f.Name == name {
			return f.Value
		}
	}
	return ""
}

// apart says how far the members are from each other, one way; "" where no link between them delays.
func apart(info summary.Info) string {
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

// A tile is one of the numbers that most readers come for.
type tile struct{ Name, Value, More string }

// tiles are what was lost, the longest outage with the next one, and how much was within the SLO meanwhile. Workers
// without operations of a load have a tile of their own.
func tiles(s results.Summary) (t []tile) {
	lost, followed := lostTile(s)
	if followed && s.Findings.Lost.N > 0 {
		t = append(t, lost)
	}
	if r := s.Findings.Stale; r != nil && r.N > 0 {
		t = append(t, tile{"stale reads", amount.Count(r.N), "of " + amount.Count(r.Of) + ", by up to " + amount.Length(r.Oldest)})
	}
	if s.Ops.Offered > 0 {
		t = append(t, outageTiles(s)...)
		if d := s.Degradation; d != nil {
			t = append(t, goodTile(summary.Shown(s), len(summary.Acted(s))))
		}
	}
	if s.Kibishii != nil {
		t = append(t, passTile(s.Kibishii))
	}
	if followed && s.Findings.Lost.N == 0 {
		t = append(t, lost)
	}
	return t
}

// outageTiles are the longest outage, and the longest of other operations.
func outageTiles(s results.Summary) (t []tile) {
	all := s.Findings.Outages
	if s.Findings.Away() == nil {
		none, gap := summary.None(s)
		t = append(t, tile{"longest outage", none, "no gap above " + amount.Length(gap)})
	}
	for _, d := range all {
		name := "longest outage"
		if who := summary.Name(s, d); who != "" {
			name += ", " + who
		}
		if slices.ContainsFunc(t, func(has tile) bool { return has.Name == name }) || d.Possibly {
			continue
		}
		if t = append(t, tile{name, amount.Length(d.Length), summary.When(s, d)}); len(t) == 2 {
			break
		}
	}
	return t
}

// goodTile is the share of operations within the SLO while the fault lasted, from the first of several to the end of the
// last, or in all of a run without one.
func goodTile(d results.Degradation, faults int) tile {
	name, share, more := "operations within SLO during the fault", d.Good.During, "acknowledged within "+amount.Length(d.Limit)
	if faults > 1 {
		name = "operations within SLO, first to last fault"
	}
	if share == nil {
		name, share = "operations within SLO", d.Good.All
	} else if d.Good.Before != nil {
		more += "; " + amount.Share(d.Good.Before.Ratio) + " before"
	}
	return tile{name, amount.Share(share.Ratio), more}
}

// lostTile is how many acknowledged writes the store lost, where that was checked.
func lostTile(s results.Summary) (tile, bool) {
	l := s.Findings.Lost
	if l == nil {
		return tile{}, false
	}
	t := tile{"acknowledged writes lost", amount.Count(l.N), "of " + amount.Count(l.Of)}
	if l.Partly {
		t.More += " that could be followed"
	}
	if l.Unseen > 0 {
		t.Name, t.Value = "acknowledged writes overwritten unseen", amount.Count(l.Unseen)
	}
	if l.N > 0 && l.Allowed == "" && s.Verdict != results.StatusInvalid { // the record may lack operations
		t.More += "; not certain"
	}
	return t, true
}

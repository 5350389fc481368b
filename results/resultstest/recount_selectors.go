package resultstest

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// RecountOutages is Recount for the headline's outage, and for the measure outage with each selector that the run has.
func RecountOutages(h *history.History, info summary.Info, s results.Summary) []string {
	c := newRecount(h, info)
	c.s = s
	c.away(s.Findings)
	for _, slice := range s.Slices {
		if slices.Contains([]results.SliceLabel{"", results.ByRegion, results.ByClient}, slice.Label) {
			c.selectedOutage(slice)
		}
	}
	return c.wrong
}

func (rc *recount) selectedOutage(slice results.Slice) {
	name := "outage" + measure.SelectorOf(slice).String()
	m, err := measure.Find(name)
	if err != nil {
		rc.wrong = append(rc.wrong, err.Error())
		return
	}
	got := m.Read(measure.From(rc.s)).Value
	whole := rc.stretchesOf(slice.Name, slice.Kind)
	own := slices.DeleteFunc(slices.Clone(whole), func(a away) bool { return !a.outage })
	counted := slices.Clone(own)
	for _, a := range rc.narrowerOutages(slice) {
		isSame := func(w away) bool {
			outside := a.length() - max(0, min(a.to, w.to)-max(a.from, w.from))
			return outside < a.floor && a.length()-w.length() < time.Second/2
		}
		if !slices.ContainsFunc(own, isSame) {
			counted = append(counted, a)
		}
	}
	switch {
	case len(whole) == 0: // nothing was due
	case slices.ContainsFunc(counted, func(a away) bool { return a.open }):
		rc.same(fmt.Sprintf("that %s (%v) has no end", name, got), math.IsInf(got, 1), true)
	case len(counted) == 0 && rc.isListedWithin(got, longest(whole)): // the rest of the gap shows nothing
	case len(counted) == 0:
		rc.is(name, got, millis(longest(whole).length()))
	default:
		rc.is(name, got, millis(longest(counted).length()))
	}
}

// isListedWithin reports whether a listed outage of that length overlaps the gap, and is shorter.
func (rc *recount) isListedWithin(ms float64, gap away) bool {
	at := [2]float64{rc.seconds(gap.from), rc.seconds(gap.to)}
	return ms < millis(gap.length()) && slices.ContainsFunc(rc.s.Findings.Outages, func(d results.Downtime) bool {
		return math.Abs(d.Length-ms) < 0.01 && results.Overlap(at, d.Span()) > 0
	})
}

// narrowerOutages returns the outages of the clients and regions within the slice, and of their reads and writes.
func (rc *recount) narrowerOutages(slice results.Slice) (all []away) {
	for _, part := range slices.Concat(rc.parts("client"), rc.parts("region")) {
		if slice.Name != "" && part != slice.Name && rc.info.Regions[part] != slice.Name {
			continue
		}
		if slice.Kind == "" {
			all = slices.Concat(all, rc.stretchesOf(part, ""), rc.stretchesOf(part, "read"), rc.stretchesOf(part, "write"))
			continue
		}
		ofKind := rc.stretchesOf(part, slice.Kind)
		gap := longest(ofKind)
		within := time.Duration(0)
		for _, a := range rc.stretchesOf(part, "") {
			if a.outage {
				within += max(0, min(a.to, gap.to)-max(a.from, gap.from))
				gap.floor = a.floor
			}
		}
		gap.outage = within >= time.Second/2
		all = append(append(all, ofKind...), gap)
	}
	return slices.DeleteFunc(all, func(a away) bool { return !a.outage })
}

// stretchesOf returns the stretches of a client, a region or, with "", all. kind is "read", "write", or "" for both.
func (rc *recount) stretchesOf(part, kind string) []away {
	key := strings.TrimSpace(part + " " + kind)
	if all, known := rc.partStretches[key]; known {
		return all
	}
	wanted := rc.servedTo(part)
	if kind != "" {
		wanted = func(o *history.Op) bool { return servedAs(o).String() == kind && (part == "" || rc.belongs(o, part)) }
	}
	all, floor := rc.findGaps(wanted)
	for i := range all {
		all[i].floor = floor
	}
	rc.partStretches[key] = all
	return all
}

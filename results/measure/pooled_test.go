package measure

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

func TestWarningOfAnOutageThatPoolingHides(t *testing.T) {
	const pooled = "ttr,outage,reads outage,writes outage,after heal"
	site := results.Downtime{Scope: results.OfRegion, From: 10, Length: 14400, Strike: new(0)} // healed at 20 s
	with := func(edit func(*results.Downtime)) results.Downtime {
		d := site
		edit(&d)
		return d
	}
	for _, tc := range []struct {
		name, limit, want string
		outage            results.Downtime
	}{
		{"a site", "< 2s", pooled, site},
		{"in elections", "< 4 elections", pooled, site},
		{"less after the heal", "< 5s", "ttr,outage,reads outage,writes outage", site},
		{"a generous limit", "< 15s", "", site},
		{"a lower limit", "> 1ms", "", site},
		{"to the end", "< 1m", pooled, with(func(d *results.Downtime) { d.Lasted = true })},
		{"its writes", "< 2s", "ttr,outage,writes outage,after heal",
			with(func(d *results.Downtime) { d.Kind = "writes" })},
		{"its reads", "< 2s", "ttr,outage,reads outage,after heal",
			with(func(d *results.Downtime) { d.Kind = "reads" })},
		{"all writes", "< 2s", "ttr,outage,after heal",
			with(func(d *results.Downtime) { d.Scope, d.Kind = results.OfAll, "writes" })},
		{"without a fault", "< 2s", "ttr,outage,reads outage,writes outage",
			with(func(d *results.Downtime) { d.Strike = nil })},
		{"all clients", "< 2s", "", with(func(d *results.Downtime) { d.Scope = results.OfAll })},
		{"a node", "< 2s", "", with(func(d *results.Downtime) { d.Scope = results.OfMember })},
	} {
		s := results.Summary{Setup: &results.Setup{ElectionTimeout: 1000}}
		s.Strikes = []results.Strike{{Healed: new(20.0)}}
		s.Findings.Outages = []results.Downtime{tc.outage}
		var warned []string
		for _, m := range All() {
			Record(&s, []check.Result{{Name: m.Name + tc.limit, Verdict: check.Valid}})
			if slices.Contains(s.Findings.Doubts, results.DoubtPartOutage) {
				warned = append(warned, m.Short)
			}
		}
		if got := strings.Join(warned, ","); got != tc.want {
			t.Errorf("%s: got warnings for %q, want for %q", tc.name, got, tc.want)
		}
		Record(&s, []check.Result{{Name: "ttr" + tc.limit, Verdict: check.Invalid}})
		if len(s.Findings.Doubts) > 0 {
			t.Errorf("%s: got %q for a missed limit, want no warning", tc.name, s.Findings.Doubts)
		}
	}
}

func TestPooledGaps(t *testing.T) {
	const pooled = "ttr,outage,reads outage,writes outage,after heal"
	of := func(outages ...results.Downtime) results.Findings { return results.Findings{Outages: outages} }
	for _, tc := range []struct {
		name     string
		findings results.Findings
		value    float64
		want     string
	}{
		{"no outage", results.Findings{Gap: &results.LongestGap{}}, 40, pooled},
		{"an unclear gap", results.Findings{Gap: &results.LongestGap{Unclear: results.UnclearEnd}}, 40, ""},
		{"one client", of(results.Downtime{Scope: results.OfClient}), 40, pooled},
		{"unbounded", of(results.Downtime{Scope: results.OfClient}), math.Inf(1), ""},
		{"all writes", of(results.Downtime{Scope: results.OfAll, Kind: "writes"}), 40, "reads outage"},
		{"all clients", of(results.Downtime{Scope: results.OfAll}), 40, ""},
	} {
		var gaps []string
		for _, m := range All() {
			if m.IsPooledGap(tc.findings, tc.value) {
				gaps = append(gaps, m.Short)
			}
		}
		if got := strings.Join(gaps, ","); got != tc.want {
			t.Errorf("%s: got gaps for %q, want for %q", tc.name, got, tc.want)
		}
	}
}

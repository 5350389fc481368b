package measure

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

func TestLimitsOnAllClientsAreMissedForSome(t *testing.T) {
	const pooled = "ttr,reads outage,writes outage,after heal"
	site := results.Downtime{Scope: results.OfRegion, Of: "b", From: 10, Length: 14400, Injection: new(0)} // healed at 20 s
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
		{"less after the heal", "< 5s", "ttr,reads outage,writes outage", site},
		{"a generous limit", "< 15s", "", site},
		{"a lower limit", "> 1ms", "", site},
		{"to the end", "< 1m", "ttr?,reads outage?,writes outage?,after heal?", with(func(d *results.Downtime) { d.Lasted = true })},
		{"its writes", "< 2s", "ttr,writes outage,after heal",
			with(func(d *results.Downtime) { d.Kind = "writes" })},
		{"its reads", "< 2s", "ttr,reads outage,after heal",
			with(func(d *results.Downtime) { d.Kind = "reads" })},
		{"all writes", "< 2s", "ttr,after heal",
			with(func(d *results.Downtime) {
				d.Scope = results.OfAll
				d.Kind = "writes"
			})},
		{"without a fault", "< 2s", "ttr,reads outage,writes outage",
			with(func(d *results.Downtime) { d.Injection = nil })},
		{"all clients", "< 2s", "", with(func(d *results.Downtime) { d.Scope = results.OfAll })},
		{"a node", "< 2s", "", with(func(d *results.Downtime) { d.Scope = results.OfMember })},
	} {
		o := Outcome{Downtimes: []results.Downtime{tc.outage}, FaultFrom: new(10.0)}
		o.Injections = []results.Injection{{Healed: new(20.0)}}
		var missed []string
		for _, m := range All() {
			threshold, err := ParseThreshold(m.Called() + tc.limit)
			if err != nil || !threshold.limitsWorse() { // it is no time
				continue
			}
			switch r := threshold.judgeEachClient(o, time.Second); r.Verdict {
			case check.Invalid:
				missed = append(missed, m.Short)
			case check.Unknown:
				missed = append(missed, m.Short+"?")
			}
		}
		if got := strings.Join(missed, ","); got != tc.want {
			t.Errorf("%s: got misses of %q, want of %q", tc.name, got, tc.want)
		}
	}
}

func TestPooledGaps(t *testing.T) {
	const pooled = "ttr,outage of all clients,reads outage,writes outage,after heal"
	of := func(outages ...results.Downtime) results.Findings { return results.Findings{Outages: outages} }
	for _, tc := range []struct {
		name     string
		findings results.Findings
		value    float64
		want     string
	}{
		{"no outage", results.Findings{Gap: &results.LongestGap{}}, 40, "outage," + pooled},
		{"an unclear gap", results.Findings{Gap: &results.LongestGap{Unclear: results.UnclearEnd}}, 40, ""},
		{"one client", of(results.Downtime{Scope: results.OfClient, Length: 40}), 40, pooled},
		{"another client", of(results.Downtime{Scope: results.OfClient, Length: 900}), 40, "outage," + pooled},
		{"unbounded", of(results.Downtime{Scope: results.OfClient}), math.Inf(1), ""},
		{"all writes", of(results.Downtime{Scope: results.OfAll, Kind: "writes", Length: 40}), 40, "reads outage"},
		{"all clients", of(results.Downtime{Scope: results.OfAll, Length: 40}), 40, ""},
	} {
		var gaps []string
		for _, m := range All() {
			if m.IsGap(tc.findings, tc.value) {
				gaps = append(gaps, m.Called())
			}
		}
		if got := strings.Join(gaps, ","); got != tc.want {
			t.Errorf("%s: got gaps for %q, want for %q", tc.name, got, tc.want)
		}
	}
}

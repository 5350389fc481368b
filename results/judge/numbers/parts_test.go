package numbers

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func gapWith(outages ...[2]float64) *results.Gap {
	return &results.Gap{Usual: new(500.0), Outages: outages}
}

func TestPartsOfTheLoad(t *testing.T) {
	named := func(names ...string) (parts []results.Part) {
		for _, name := range names {
			parts = append(parts, results.Part{Name: name, Region: "eu", Writes: gapWith()})
		}
		return parts
	}
	for _, tc := range []struct {
		outages results.Outages
		want    []string // name, region and kind
	}{
		{results.Outages{Clients: named("c1", "c2"), Regions: named("eu")}, []string{"//", "c1//", "c2//"}},
		{results.Outages{Clients: named("c1", "c2"), Regions: named("eu", "us")}, []string{"//", "c1//", "c2//"}},
		{results.Outages{Clients: named("c1", "c2", "c3"), Regions: named("eu", "us")},
			[]string{"//", "eu//", "us//", "c1/eu/", "c2/eu/", "c3/eu/"}},
		{results.Outages{LocalReads: true, Clients: named("c1"), Writes: gapWith()}, []string{"//", "c1//writes"}},
		{results.Outages{LocalReads: true, Reads: gapWith(), Writes: gapWith()}, []string{"//writes"}},
		{results.Outages{Reads: gapWith(), Writes: gapWith()}, []string{"//"}},
	} {
		var got []string
		for parts := range slices.Chunk(loadParts(results.Summary{Outages: tc.outages}), 3) { // each, and its two kinds
			p := parts[0]
			got = append(got, cmp.Or(p.Part, &results.Part{}).Name+"/"+p.region+"/"+p.Kind)
		}
		expect(t, "parts", got, tc.want)
	}
}

// Client c1 of region eu is down from 10 to 13 s. The floor is half a second.
func TestOutageCoveredByAWiderOne(t *testing.T) {
	type list = []results.Downtime
	only := func(kind string) results.Downtime {
		d := downtime("", 10, 13)
		d.Kind = kind
		return d
	}
	possible := downtime("", 10, 13)
	possible.Possibly = true
	for _, tc := range []struct {
		name     string
		wider    list
		idle     float64
		possibly bool
		want     bool
	}{
		{"nearly all of it", list{downtime("", 10.25, 13)}, 0, false, true},
		{"as long, but a floor later", list{downtime("", 10.5, 13.5)}, 0, false, false},
		{"all but a floor", list{downtime("", 10.5, 13)}, 0, false, false},
		{"all but a pause", list{downtime("", 12, 15)}, 2000, false, true},
		{"all but a pause, in a shorter one", list{downtime("", 12, 13)}, 2000, false, false},
		{"all but a pause of a possible one", list{downtime("", 12, 13)}, 2000, true, true},
		{"an adjoining one", list{downtime("", 13, 14)}, 3000, false, false},
		{"a possible one", list{possible}, 0, false, false},
		{"both are possible", list{possible}, 0, true, true},
		{"its region", list{downtime("eu", 10, 13)}, 0, false, true},
		{"another region", list{downtime("us", 10, 13)}, 0, false, false},
		{"the same client", list{downtime("c1", 10, 13)}, 0, false, true},
		{"another client", list{downtime("c2", 10, 13)}, 0, false, false},
		{"writes", list{only("writes")}, 0, false, false},
		{"reads", list{only("reads")}, 0, false, false},
		{"reads and writes", list{only("reads"), only("writes")}, 0, false, true},
	} {
		p := part{results.OfClient, "eu", results.PartGap{Part: &results.Part{Name: "c1"}, Gap: gapWith()}}
		d := downtime("c1", 10, 13)
		d.Idle = tc.idle
		d.Possibly = tc.possibly
		expect(t, tc.name, coveredByWider(p, d, newDowntimeIndex(tc.wider)), tc.want)
	}
	for name, want := range map[string]bool{"eu": true, "us": false} {
		p := part{scope: results.OfRegion, Part: &results.Part{Name: name}}
		expect(t, "region "+name, includesPart(downtime("eu", 10, 13), p), want)
	}
}

func TestOutageBelowTheFloorIsCoveredAtAnyTime(t *testing.T) {
	p := part{scope: results.OfClient, Gap: gapWith()}
	wider := newDowntimeIndex([]results.Downtime{downtime("", 1, 2)})
	expect(t, "covered", coveredByWider(p, downtime("c1", 10, 10.25), wider), true)
}

func TestOwnOutagesCountTheUnlistedOnes(t *testing.T) {
	gap := gapWith([2]float64{1, 2}, [2]float64{3, 5}, [2]float64{6, 7}, [2]float64{18, 20})
	gap.Possible = spanList{{4, 5}, {9, 10}}
	gap.Answered = []float64{0, 0, 0.09, 0.1}
	p := part{scope: results.OfClient, Part: &results.Part{Name: "c1"}, Gap: gap}
	want := []results.Downtime{downtime("c1", 6, 7), downtime("c1", 18, 20), downtime("c1", 9, 10)}
	want[0].Unlisted = 2
	want[0].UnlistedFor = 3000
	want[1].Unlisted = 2
	want[1].UnlistedFor = 3000
	want[1].Lasted = true
	want[1].Answered = 0.1
	want[2].Possibly = true
	expect(t, "outages", ownOutages(results.Summary{LoadEnd: 20}, p, []results.Downtime{downtime("", 0, 5)}), want)
}

func TestCertainOutagesComeFirst(t *testing.T) {
	s := results.Summary{LoadEnd: 20}
	s.Outages.Reads = gapWith([2]float64{1, 2}, [2]float64{3, 5})
	s.Outages.Writes = gapWith([2]float64{6, 6.5})
	s.Outages.Writes.Possible = spanList{{10, 19}}
	s.Outages.Reads.Possible = spanList{{7, 10}}
	var got []float64
	for _, d := range Downtimes(s) {
		got = append(got, d.From)
	}
	expect(t, "starts", got, []float64{3, 1, 6, 10, 7})
}

// All clients had a gap from 10 to 10.25 s.
func TestMemberOutageWithinAShortGap(t *testing.T) {
	total := gapWith()
	total.At = [2]float64{10, 10.25}
	for _, tc := range []struct {
		of   string
		to   float64
		slow int
		want bool
	}{{"n1", 10.5, 0, true}, {"n1", 10.75, 0, false}, {"n1", 10.5, 1, false}, {"c1", 10.5, 0, false}} {
		d := downtime(tc.of, 10, tc.to)
		s := results.Summary{Unavailability: results.Unavailability{Slow: make([]results.SlowGap, tc.slow)}}
		p := part{scope: d.Scope, Gap: gapWith()}
		expect(t, fmt.Sprintf("%+v", tc), withinShortGap(s, *total, p, d), tc.want)
		expect(t, "without operations", withinShortGap(s, results.Gap{At: total.At}, p, d), false)
	}
}

// The writes of all clients are down from 10 to 20 s. c1 sends one at 10 s.
func TestOutageOfTheOnlySendersIsDropped(t *testing.T) {
	possible := downtime("c1", 10, 20)
	ofWrites := downtime("c1", 10, 20)
	possible.Possibly = true
	ofWrites.Kind = "writes"
	for _, tc := range []struct {
		name    string
		c2Sends float64
		other   results.Downtime
		dropped bool
	}{
		{"c1 is down", 5, downtime("c1", 10.5, 20), true},
		{"c1 is down for less", 5, downtime("c1", 11, 20), false},
		{"c1 is possibly down", 5, possible, false},
		{"only its writes are down", 5, ofWrites, false},
		{"c2 is down", 5, downtime("c2", 10, 20), false},
		{"their region is down", 5, downtime("eu", 10, 20), true},
		{"another region is down", 5, downtime("us", 10, 20), false},
		{"both send", 19.25, downtime("eu", 10, 20), false},
		{"c2 sends at the very end", 19.5, downtime("c1", 10, 20), true},
	} {
		ops := slices.Concat(lostWrite(10, 20), sentBy("c2", lostWrite(tc.c2Sends, 20)))
		r := readingOf(Info{Regions: map[string]string{"c1": "eu", "c2": "eu"}}, ops)
		d := downtime("", 10, 20)
		d.Kind = "writes"
		expect(t, tc.name, len(r.DropClientOutages([]results.Downtime{d, tc.other})) == 1, tc.dropped)
		ofBoth := downtime("", 10, 20)
		expect(t, tc.name+", for both kinds", len(r.DropClientOutages([]results.Downtime{ofBoth, tc.other})), 2)
		r.Info.LocalReads = true
		expect(t, tc.name+", with local reads", len(r.DropClientOutages([]results.Downtime{d, tc.other})), 2)
	}
}

package measure

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

func exact(v float64) Reading { return Measure{}.ReadingOf(v) }

func atLeast(v float64) Reading {
	return Reading{State: AtLeast, Value: math.Inf(1), Low: v, High: math.Inf(1)}
}

func unclear(v, most float64) Reading { return Reading{State: Unclear, Value: v, Low: v, High: most} }

func TestMedianOfReadings(t *testing.T) {
	noAnswer := Measure{ops: &opSet{}}.ReadingOf(math.Inf(1))
	for _, tc := range []struct {
		runs      []Reading
		text, csv string
	}{
		{nil, "-", ""},
		{[]Reading{{State: TooFew}, exact(10), exact(20)}, "15.0 ms", "15"},
		{[]Reading{exact(10), exact(20), atLeast(30)}, "20.0 ms", "20"},
		{[]Reading{exact(10), exact(20), atLeast(15)}, "20.0 ms?", ""},
		{[]Reading{exact(10), exact(20), unclear(0, 5)}, "10.0 ms", "10"},
		{[]Reading{exact(10), exact(20), unclear(0, 15)}, "10.0 ms?", ""},
		{[]Reading{exact(10), atLeast(30)}, "≥ 20.0 ms", "inf"},
		{[]Reading{exact(10), atLeast(0), atLeast(0)}, "≥ 0 ms", "inf"},
		{[]Reading{exact(math.Inf(1))}, "unbounded", "inf"},
		{[]Reading{exact(10), noAnswer, noAnswer}, "no answer", "inf"},
		{[]Reading{exact(10), exact(20), noAnswer}, "20.0 ms", "20"},
	} {
		median := Median(tc.runs)
		if got := median.Text("ms"); got != tc.text {
			t.Errorf("%v: got the text %q, want %q", tc.runs, got, tc.text)
		}
		if got := median.CSV(); got != tc.csv {
			t.Errorf("%v: got the field %q, want %q", tc.runs, got, tc.csv)
		}
	}
}

func TestNoMarkedRunCanChangeAnExactMedian(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 0))
	for range 2000 {
		var runs []Reading
		var possible []float64
		for range 1 + rng.IntN(7) {
			v := float64(rng.IntN(10))
			room := float64(1 + rng.IntN(10))
			r := []Reading{exact(v), exact(v), exact(v), atLeast(v), unclear(v, v+room)}[rng.IntN(5)]
			runs = append(runs, r)
			possible = append(possible, min(r.High, v+room*rng.Float64()))
		}
		if got, want := Median(runs), stats.Median(possible); got.State == Exact && got.Value != want {
			t.Fatalf("%v: got an exact median of %v, but it may be %v", runs, got.Value, want)
		}
	}
}

func TestLongestOutageIsTheOutageUnlessItIsAStoredKey(t *testing.T) {
	for _, name := range []string{"longest outage", "Longest  Outage", "longest outage{client=c1}"} {
		m, err := Find(name)
		assert.NoError(t, err, "%s: %q", name, m.Name)
		assert.Equal(t, Outage, m.Whole().Name, "%s: %q", name, m.Name)
	}
	m, _ := FindStored("longest outage")
	if got, want := m.Title()+" in "+m.Column(), "outage of all clients in longest_outage_ms"; got != want {
		t.Errorf("the stored key: got %s, want %s", got, want)
	}
}

// One operation a second was sent, and only that at 13 s waited for the new leader.
func TestAFailoverBetweenOperationsMakesTheOutagesUnclear(t *testing.T) {
	s := results.Summary{Ops: results.Ops{Offered: 20, OK: 19}, LoadEnd: 20, FaultFrom: new(12.0), FaultTo: new(20.0)}
	s.Unavailability = results.Unavailability{
		LongestGap: 500, Gap: [2]float64{13, 13.5}, Usual: new(11000.0), Failovers: [][2]float64{{12, 13.5}},
		TTR: []*float64{new(500.0)}, Censored: []bool{false},
	}
	s.Outages.Writes = &results.Gap{Length: 500, Usual: new(11000.0)}
	s.Leaders.List = []results.Leadership{{Node: "n1", Term: 2}, {At: 12}, {At: 13.4, Node: "n3", Term: 3}}
	for _, tc := range []struct {
		unclear [][2]float64
		want    string
	}{{[][2]float64{{12, 13.4}}, "500 ms?"}, {[][2]float64{}, "500 ms"}} {
		s.Outages.Unclear = tc.unclear
		for _, name := range []string{Outage, "ttr", OutageOfAll, PartOutage, WritesOutage} {
			m, _ := Find(name)
			if got := m.Read(From(s)).Text(m.Unit); got != tc.want {
				t.Errorf("%s with the unclear gaps %v: got %s, want %s", name, tc.unclear, got, tc.want)
			}
		}
	}
}

package measure

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

func TestThresholds(t *testing.T) {
	from := 3.0
	ttr := 1500.0
	o := Outcome{Ops: results.Ops{Offered: 1000, OK: 990}, FaultFrom: &from, FaultTo: &from, LoadEnd: 9}
	o.Unavailability.TTR = []*float64{&ttr}
	o.Unavailability.Censored = []bool{false}
	o.Degradation = &results.Degradation{WithinSLO: results.ByPhase[*results.Share]{During: &results.Share{Ratio: 0.6}}}
	never := o
	never.Unavailability.TTR = []*float64{nil}
	never.Unavailability.Censored = []bool{true}
	never.Unavailability.Recoveries = []results.Recovery{{Kind: results.NotRecovered, Took: new(1400.0)}}
	never.Unavailability.LongestGap = 1400
	never.Unavailability.Usual = new(500.0)
	never.Unavailability.Lasted = true
	both := o // the second of two faults lasts until the end
	both.Unavailability.TTR = []*float64{&ttr, nil}
	both.Unavailability.Censored = []bool{false, true}
	london := results.Part{Name: "c3", Region: "london", Length: 3300, Usual: new(500.0)}
	shut := o
	shut.Unavailability.LongestGap = 40.6
	shut.Unavailability.Usual = new(500.0)
	shut.Outages.Clients = []results.Part{{Name: "c1"}, london}
	gone := o // until the load ended, six seconds after the heal; and with a fault that was not healed before that
	gone.Unavailability.TTR = []*float64{&ttr, nil}
	gone.Unavailability.Censored = []bool{false, true}
	gone.Unavailability.Recoveries = []results.Recovery{{Kind: results.RecoveredAfterHeal, Took: &ttr, AfterHeal: new(500.0)}, {Kind: results.NotRecovered, Took: new(6500.0)}}
	open := gone
	open.FaultTo = new(9.0)
	wait := o // no outage, and the load ended while clients waited as they do now and then
	wait.Unavailability.Usual = new(500.0)
	wait.Unavailability.TTR = []*float64{nil}
	wait.Unavailability.Censored = []bool{true}
	wait.Unavailability.Recoveries = []results.Recovery{{Kind: results.NotRecovered, Took: new(5900.0), Gap: &[2]float64{8.8, 9}}}
	later := gone // in an outage that began long after the heal
	later.Unavailability.Usual = new(500.0)
	later.Unavailability.Recoveries = []results.Recovery{{Kind: results.NotRecovered, Took: new(2000.0), Gap: &[2]float64{7, 9}}}
	calm := Outcome{Ops: o.Ops, LoadEnd: 9}
	late := o
	late.Watch = &results.Watching{Late: results.ByPhase[*results.Quantiles]{All: &results.Quantiles{N: 1000, P50: 2, P99: 900, Max: 4000}}}
	lost := late
	lost.Watch = &results.Watching{Missing: 11, Late: late.Watch.Late}
	for _, c := range []struct {
		text string
		o    Outcome
		want check.Verdict
		says string
	}{
		{"ttr < 2s", o, check.Valid, "time to recover was 1.50 s, the limit is 2.00 s"},
		{"time to recover<1.5s", o, check.Invalid, "was 1.50 s, the limit is 1.50 s"},
		{"ttr < 1499.999ms", o, check.Invalid, "was 1,500 ms, the limit is 1,499.999 ms"},
		{"ttr <= 1500ms", o, check.Valid, ""},
		{"ttr < 2 elections", o, check.Valid, "the limit is 1.60 s"}, // of 800 ms
		{"ttr < 1 election", o, check.Invalid, ""},
		{"ttr < 1s", never, check.Invalid, "did not recover"},
		{"ttr < 5s", never, check.Unknown, "more than 1.40 s"},
		{"outage < 1s", never, check.Invalid, "did not recover"},
		{"outage < 5s", never, check.Unknown, "more than 1.40 s"},
		{"ttr > 60m", never, check.Valid, "did not recover"},
		{"outage of all clients < 1s", shut, check.Valid, "was 40.6 ms"},
		{"outage < 1s", shut, check.Invalid, "was 3.30 s"},
		{"part outage < 1s", shut, check.Invalid, "was 3.30 s"},
		{"ttr < 1ms", calm, check.Unknown, "no fault was injected"},
		{"acknowledged > 0.98", calm, check.Valid, "was 99 %"},
		{"good during > 0.6", o, check.Invalid, "was 60 %"},
		{"good during >= 60%", o, check.Valid, ""},
		{"acknowledged > 0.98", o, check.Valid, "was 99 %"},
		{"leader changes < 1", o, check.Valid, "was 0"},
		{"after heal < 1s", o, check.Valid, "no outage of all clients lasted beyond the heal"},
		{"after heal < 1s", both, check.Unknown, "did not come back from every fault"},
		{"after heal < 1s", gone, check.Invalid, "service did not recover"},
		{"after heal < 5999ms", gone, check.Invalid, "service did not recover"},
		{"after heal < 7s", gone, check.Unknown, "more than 6.00 s"},
		{"after heal < 5s", later, check.Unknown, "more than 2.00 s"},
		{"after heal < 1s", later, check.Invalid, "service did not recover"},
		{"after heal < 1s", wait, check.Unknown, "did not come back from every fault"},
		{"after heal < 1s", open, check.Unknown, "did not come back from every fault"},
		{"after heal < 400ms", open, check.Invalid, "was 500 ms"},
		{"p99 before < 1s", o, check.Unknown, "at least 100 operations"},
		{"watch p99 < 1s", late, check.Valid, "watch p99 was 900 ms"},
		{"watch max < 1s", late, check.Invalid, "was 4.00 s"},
		{"watch p50 < 1s", lost, check.Valid, "was 2"},
		{"watch p99 < 1s", lost, check.Unknown, "more than 900 ms"},
		{"watch max < 1s", lost, check.Invalid, "events never came"},
		{"watch p99 < 1s", calm, check.Unknown, "no watch stream"},
		{"ttr < 2s", Outcome{}, check.Unknown, "no operation was sent"},
	} {
		x, err := ParseThreshold(c.text)
		if err != nil {
			t.Errorf("%s: %v", c.text, err)
			continue
		}
		got, says := x.Apply(c.o, 800*time.Millisecond)
		assert.Equal(t, c.want, got, c.text)
		assert.Contains(t, says, c.says, c.text)
	}
	inElections, err := ParseThreshold("ttr < 2 elections")
	require.NoError(t, err)
	got, says := inElections.Apply(o, 0)
	assert.Equal(t, check.Unknown, got, "without an election timeout")
	assert.Contains(t, says, "election timeout is not known", "without an election timeout")
	for text, want := range map[string]string{
		"": "want a measure", "ttr": "want a measure", "ttr = 2s": "= only works for counts", "speed < 2": `unknown measure "speed"`, "ttr < 2": "a length such as 2s",
		"ttr < 2 parsecs": "a length such as 2s", "good during > 60": "needs its percent sign", "leader changes < 2s": "must be a number", "ttr < 1.2.3s": "is not a number", "outag < 1s": `did you mean "outage"`,
	} {
		_, err := ParseThreshold(text)
		assert.ErrorContains(t, err, want, "%q", text)
		assert.NotContains(t, err.Error(), "\n", "%q", text)
	}
}

// Every measure can be named in both ways, and has a unit that thresholds know.
func TestMeasures(t *testing.T) {
	seen := map[string]bool{}
	for _, m := range All() {
		for _, name := range []string{m.Name, m.Called()} {
			found, err := FindStored(strings.ToUpper(name))
			assert.NoError(t, err, name)
			assert.Equal(t, m.Name, found.Name, name)
		}
		assert.False(t, seen[m.Name], "%s is there twice", m.Name)
		assert.False(t, seen[m.Short] && m.Short != "", "%s is there twice", m.Name)
		seen[m.Name] = true
		seen[m.Short] = true
		if v, _ := m.of(Outcome{}); !math.IsNaN(v) && m.Name != "leader changes" {
			t.Errorf("%s of nothing is %v", m.Name, v)
		}
		if m.Higher == m.Worse(1) {
			t.Errorf("%s: more is both better and worse", m.Name)
		}
	}
}

package numbers

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// The fault acts at 5 s. The election timeout is 1 s.
func TestLimitOfTheSLO(t *testing.T) {
	slow := slices.Concat(okWrite(1, 1.25), okWrite(5, 5.01), lostWrite(1, 1.01))
	preload := inStage(history.Preload,
		okWrite(-1, -0.5))
	for _, tc := range []struct {
		name  string
		info  Info
		ops   []history.Op
		limit float64
		basis string
	}{
		{"no operation", Info{}, nil, 1, "election timeout"},
		{"a quick store", Info{}, okWrite(1, 1.1), 1, "election timeout"},
		{"a slow store", Info{}, slices.Concat(slow, preload), 2.5, "before"},
		{"only a preload", Info{}, preload, 5, "preload"},
		{"a flag", Info{SLO: seconds(3), OpTimeout: seconds(3)}, slow, 3, "flag"},
		{"a shorter timeout", Info{OpTimeout: seconds(2)}, slow, 2, "operation timeout"},
	} {
		tc.info.ElectionTimeout = time.Second
		limit, basis := readingOf(tc.info, tc.ops, faultEvents(0, 5, 10)...).sloLimit()
		expect(t, tc.name, []any{limit.Seconds(), basis}, []any{tc.limit, tc.basis})
	}
}

func TestWaitForALockIsWithinSLO(t *testing.T) {
	for waited, want := range map[float64]bool{2: true, 1.5: false} {
		r := readingOf(Info{}, afterLockWait(waited, okWrite(1, 4)))
		expect(t, fmt.Sprint("waited ", waited), r.withinSLO(0, r.H.Row(0), time.Second), want)
	}
}

func TestOperationsCancelledByAnEarlyEnd(t *testing.T) {
	for _, tc := range []struct {
		name string
		end  float64
		op   []history.Op
		want bool
	}{
		{"at the end", 10, lostWrite(9.5, 10.05), true},
		{"later", 10, lostWrite(9.5, 10.1), false},
		{"answered", 10, okWrite(9.5, 10), false},
		{"already late", 10, lostWrite(9, 10), false},
		{"the load ended as planned", 19.9, lostWrite(19.5, 19.9), false},
	} {
		r := readingOf(Info{}, tc.op, eventAt(tc.end, history.NewPhase("drain")))
		expect(t, tc.name, r.cancelledAtEnd(r.H.Row(0), time.Second), tc.want)
		expect(t, tc.name+": no degradation",
			measureDegradation(r.record, r.faultWindow, r.availability, r.opOutcomes, time.Second, "") == nil, tc.want)
	}
}

// A digit is how many of the four operations of a second are answered.
func TestDegradedPeriod(t *testing.T) {
	for _, tc := range []struct {
		name, windows string
		start, fault  float64
		want          []float64 // the baseline, from, to, degraded and lost
	}{
		{"unaffected", "4444", 0, 2, []float64{1, 0, 0}},
		{"a second without answers", "44044", 0, 1, []float64{1, 1.5, 3.25, 1750, 1}},
		{"from the fault on", "4044", 0, 1, []float64{1, 1, 2.25, 1250, 0.875}},
		{"one miss", "44344", 0, 1, []float64{1, 2.25, 3.25, 1000, 0.25}},
		{"as before", "33333", 15, 17, []float64{0.75, 0, 0}},
		{"less than half is no baseline", "110", 0, 2, []float64{0.25}},
		{"less than a window before", "20", 0.1, 1, []float64{0.5, 1, 2.35, 1350, 0.675}},
		{"until the end", "440", 17, 18, []float64{1, 18.5, 20, 1500, 1.125}},
	} {
		var ops []history.Op
		for i, answered := range tc.windows {
			from := tc.start + float64(i)
			to := tc.start + float64(i) + float64(answered-'0')/4
			ops = slices.Concat(ops, steady(okWrite, from, to, 0.25, 0.01), steady(lostWrite, to, from+1, 0.25, 0.01))
		}
		r := readingOf(Info{}, ops, faultEvents(0, tc.fault, unhealed)...)
		r.cachedService = &outage.Parts{}
		d := measureDegradation(r.record, r.faultWindow, r.availability, r.opOutcomes, time.Second, "")
		var got []float64
		for _, v := range []*float64{d.Lowest, d.From, d.To, d.Degraded, d.Lost} {
			if v != nil {
				got = append(got, *v)
			}
		}
		expect(t, tc.name, got, tc.want)
	}
}

// Three seconds of misses cost the same wherever the first fault lies.
func TestTimeDegradedDependsOnNoGrid(t *testing.T) {
	ops := slices.Concat(steady(okWrite, 0, 10, 0.1, 0.01), steady(lostWrite, 10, 13, 0.1, 0.01),
		steady(okWrite, 13, 20, 0.1, 0.01))
	for _, fault := range []float64{0.5, 3, 3.25, 7.95, 9.5} {
		r := readingOf(Info{}, ops, faultEvents(0, fault, 15)...)
		d := measureDegradation(r.record, r.faultWindow, r.availability, r.opOutcomes, time.Second, "")
		expect(t, fmt.Sprint("a fault at ", fault), *d.Degraded, 3900)
	}
}

// seriesOf returns a series of ten operations a second, of which those in the spans miss the SLO.
func seriesOf(length int, missed ...[2]float64) *sloSeries {
	s := &sloSeries{end: instant(float64(length))}
	for i := range 10 * length {
		at := float64(i)/10 + 0.05
		s.add(instant(at), !slices.ContainsFunc(missed, func(m [2]float64) bool { return m[0] < at && at < m[1] }))
	}
	return s
}

// The fault acts at 5 s, and the floor is 1 s.
func TestBaselineIgnoresEarlierOutages(t *testing.T) {
	before := seriesOf(5, [2]float64{0.4, 0.6}, [2]float64{2.3, 2.7}, [2]float64{4.2, 4.5})
	for at, want := range map[[2]float64]float64{{2, 3}: 0.7, {2, 4.5}: 0.8, {1, 1.5}: 0.6, {4.5, 6}: 0.6, {0.5, 6}: 1} {
		r := readingOf(Info{}, nil, faultEvents(0, 5, 10)...)
		r.cachedService = &outage.Parts{All: outage.Part{Service: outage.Service{
			Floor: time.Second, Outages: []outage.Stretch{{From: instant(at[0]), To: instant(at[1])}},
		}}}
		expect(t, fmt.Sprint("an outage in ", at), baselineShare(before, instant(0), r.outagesBeforeFault()), want)
		expect(t, fmt.Sprint(at, " precedes the fault"), len(r.outagesBeforeFault()) == 1, at[0] < 4.5)
	}
}

// The fault lasts from 5 to 15 s, an outage ends at 6 s, and the floor is 1 s.
func TestMedianOfASlowStore(t *testing.T) {
	slow := func(n float64) []history.Op { return steady(okWrite, 6, 6+n/4, 0.25, 1) }
	quick := okWrite(7, 7.5)
	for _, tc := range []struct {
		name string
		ops  []history.Op
		want *float64
	}{
		{"20 operations", slow(20), new(1000.0)},
		{"19 operations", slices.Concat(slow(19), okWrite(5, 7), okWrite(15, 17), lostWrite(7, 9)), nil},
		{"one in 20 is quick", slices.Concat(slow(19), quick), new(1000.0)},
		{"two are quick", slices.Concat(slow(19), quick, quick, steady(okRead, 0, 5, 0.1, 0)), nil},
		{"they wait for a lock", afterLockWait(0.5, slow(20)), nil},
	} {
		all := outage.Service{Floor: time.Second, Outages: []outage.Stretch{{To: instant(6)}}}
		r := readingOf(Info{}, tc.ops, faultEvents(0, 5, 15)...)
		expect(t, tc.name, slowMedian(r.record, r.faultWindow, r.opOutcomes, all), tc.want)
	}
}

func TestMemberWithMostUnansweredOperationsAfterTheHeal(t *testing.T) {
	for via, want := range map[string]string{"12": "", "1123": "", "11123": "n1"} {
		var ops []history.Op
		for _, n := range via {
			ops = append(ops, sentVia("n"+string(n), lostWrite(12, 13))...)
		}
		r := readingOf(Info{}, ops, faultEvents(0, 5, 10)...)
		d := measureDegradation(r.record, r.faultWindow, r.availability, r.opOutcomes, time.Second, "")
		expect(t, via, d.Through, want)
	}
	for _, events := range [][]history.Event{nil, faultEvents(0, 20, 21)} {
		r := readingOf(Info{}, okRead(1, 2), events...)
		expect(t, "no fault in the load",
			measureDegradation(r.record, r.faultWindow, r.availability, r.opOutcomes, time.Second, "").Lowest, nil)
	}
}

// One miss lowers the share for a second.
func TestBaselineIsTheFirstPercentile(t *testing.T) {
	for length, want := range map[int]float64{90: 0.9, 110: 1} {
		expect(t, fmt.Sprint(length, " s"), baselineShare(seriesOf(length, [2]float64{5, 5.1}), instant(0), nil), want)
	}
}

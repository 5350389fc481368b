package main

import (
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// A sample has the results of one side of a line, with one value for each run.
type sample struct {
	p50, p99   []float64 // ms; infinite if nothing was answered
	unanswered []float64 // percent
	elections  []float64
	goodput    []float64 // operations a second
	pressure   []float64 // percent of the time for which some task waited for a CPU
}

func (s *sample) columns() []*[]float64 {
	return []*[]float64{&s.p50, &s.p99, &s.unanswered, &s.elections, &s.goodput, &s.pressure}
}

func (s *sample) add(run results.Summary) {
	p50 := math.Inf(1)
	p99 := math.Inf(1)
	goodput := 0.0
	if l := run.Latency.All; l != nil {
		p50 = l.P50
		p99 = l.P99
	}
	if g := run.Throughput.Goodput; g != nil {
		goodput = *g
	}
	unanswered := 100 * float64(run.Ops.Offered-run.Ops.OK) / float64(run.Ops.Offered)
	pressure := run.Host["psi_cpu_pct"].Mean
	for i, v := range []float64{p50, p99, unanswered, float64(run.Leaders.Changes), goodput, pressure} {
		column := s.columns()[i]
		*column = append(*column, v)
	}
}

var header = []string{"line", "p50_ms", "p99_ms", "unanswered_%", "leader_changes", "goodput_per_s", "cpu_pressure_%"}

// writeSamples writes a row for each run.
func writeSamples(out io.Writer, lines []line, samples map[string]*sample) error {
	rows := [][]string{header}
	for _, l := range lines {
		s := samples[l.name]
		for run := range s.p50 {
			row := []string{l.name}
			for _, column := range s.columns() {
				row = append(row, strconv.FormatFloat((*column)[run], 'g', 4, 64))
			}
			rows = append(rows, row)
		}
	}
	return csv.NewWriter(out).WriteAll(rows)
}

// readSamples reads what writeSamples wrote.
func readSamples(in io.Reader) (map[string]*sample, error) {
	rows, err := csv.NewReader(in).ReadAll()
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 || !slices.Equal(rows[0], header) {
		return nil, fmt.Errorf("the first row must be %q", header)
	}
	samples := map[string]*sample{}
	for _, row := range rows[1:] {
		if samples[row[0]] == nil {
			samples[row[0]] = &sample{}
		}
		for i, column := range samples[row[0]].columns() {
			v, err := strconv.ParseFloat(row[i+1], 64)
			if err != nil {
				return nil, err
			}
			*column = append(*column, v)
		}
	}
	return samples, nil
}

func median(values []float64) float64 {
	return stats.QuantileSorted(slices.Sorted(slices.Values(values)), 0.5)
}

// The tolerances of a line.
const (
	latencyTolerance    = 0.3  // of the real median
	unansweredTolerance = 10   // percentage points
	overloadedLatency   = 1000 // ms: several times what the longest links cost
)

// differences returns the measures in which the simulated median disagrees with the real runs. A median within the
// range of the real runs always agrees.
func differences(measured, simulated *sample) []string {
	return compareMedians(measured, simulated, true)
}

// needsMoreRuns reports whether a set of simulated runs is incomplete, or the line is borderline: its verdict changes
// within the 95 % confidence interval of the simulated medians. That applies to lines that agree as well.
func needsMoreRuns(measured, simulated *sample) bool {
	n := len(simulated.p50)
	if n == 0 || n%simulatedRepeats != 0 {
		return true
	}
	agreesAt := func(q float64) bool {
		at := func(values []float64) []float64 {
			return []float64{stats.QuantileSorted(slices.Sorted(slices.Values(values)), q)}
		}
		run := &sample{p50: at(simulated.p50), unanswered: at(simulated.unanswered), elections: at(simulated.elections)}
		return len(differences(measured, run)) == 0
	}
	margin := 1 / math.Sqrt(float64(n)) // two standard errors of the median's rank
	agrees := agreesAt(0.5)
	return n < maxSimulatedRepeats && (agreesAt(0.5-margin) != agrees || agreesAt(0.5+margin) != agrees)
}

// compareMedians returns the measures whose medians differ by more than their tolerances.
func compareMedians(measured, simulated *sample, acceptRange bool) (names []string) {
	check := func(name string, got, want []float64, near func(got, want float64) bool) {
		m := median(got)
		inRange := acceptRange && slices.Min(want) <= m && m <= slices.Max(want)
		if !inRange && !near(m, median(want)) {
			names = append(names, name)
		}
	}
	check("p50", simulated.p50, measured.p50, func(got, want float64) bool {
		return math.Abs(got/want-1) <= latencyTolerance || min(got, want) >= overloadedLatency
	})
	check("unanswered", simulated.unanswered, measured.unanswered, func(got, want float64) bool {
		return math.Abs(got-want) <= unansweredTolerance
	})
	check("elections", simulated.elections, measured.elections, func(got, want float64) bool {
		return (got > 0) == (want > 0)
	})
	return names
}

// clearOrder returns -1 if all of a are below all of b, 1 if all are above, and else 0.
func clearOrder(a, b []float64) int {
	switch {
	case slices.Max(a) < slices.Min(b):
		return -1
	case slices.Min(a) > slices.Max(b):
		return 1
	}
	return 0
}

package whole

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// An exemption lets an output show something else than the reading.
type exemption struct {
	output, reason string
	applies        func(s sighting, r measure.Reading) bool
}

var exemptions = []exemption{
	{
		"scorecard", "a card shows the slowest operation of a phase that has too few for a percentile",
		func(_ sighting, r measure.Reading) bool { return r.State == measure.TooFew },
	},
	{
		"scorecard", "without a certain outage, its row says none or ?, and has the longest gap in its detail",
		func(s sighting, r measure.Reading) bool {
			isNone := s.text == "none" && r.State == measure.Exact
			return s.measure.Name == measure.Outage && (isNone || s.text == "?")
		},
	},
	{
		"scorecard", "the row counts the unanswered operations, and the table of phases has their shares",
		func(s sighting, _ measure.Reading) bool { return s.measure.Name == measure.Errors },
	},
	{
		"scorecard", "probes cannot prove that an application never had two leaders",
		func(s sighting, r measure.Reading) bool { return s.text == "not seen" && r.Number() == 0 },
	},
	{
		"gate", "a run that recovered before the heal counts with no time after it",
		func(s sighting, r measure.Reading) bool {
			return s.measure.Name == measure.AfterHeal && s.text == "0 ms" && !r.HasValue() && !r.HidesEnd()
		},
	},
	{
		"matrix table", "the gap of a run that had neither an outage nor an election says nothing",
		func(s sighting, r measure.Reading) bool { return s.text == "none" && r.State == measure.Exact },
	},
	{
		"matrix table", "the passes are counted in all runs together",
		func(s sighting, _ measure.Reading) bool { return s.measure.Name == measure.PassedPasses },
	},
}

// The test knows the states by their marks, and converts the units by itself.
var (
	textForm = regexp.MustCompile(`^(?:(?:none|not clear) \(gap )?(≥ ?)?(-?[\d,.]+(?:e[-+]\d+)?)` +
		` ?(µs|ms|s\b|B|kB|GB)?(?: ?%|/s| ?MB| of [\d,]+)?(\?)?[*§†)]*$`)
	perUnit = map[string]float64{"µs": 1e-3, "ms": 1, "s": 1e3, "B": 1e-6, "kB": 1e-3, "GB": 1e3}
)

// parse returns the state and the number that the text shows. The number is NaN if it has none.
func (s sighting) parse() (measure.State, float64) {
	switch strings.TrimRight(s.text, "†") {
	case "", "-", "-{}-", "--":
		return measure.Missing, math.NaN()
	case "no answer":
		return measure.NoAnswer, math.NaN()
	case "unbounded":
		return measure.AtLeast, math.NaN()
	}
	parts := textForm.FindStringSubmatch(s.text)
	if parts == nil {
		return "no reading", math.NaN()
	}
	v, err := strconv.ParseFloat(strings.ReplaceAll(parts[2], ",", ""), 64)
	v *= cmp.Or(perUnit[parts[3]], s.perUnit, 1)
	switch {
	case err != nil:
		return "no reading", math.NaN()
	case parts[1] != "":
		return measure.AtLeast, v
	case parts[4] != "":
		return measure.Unclear, v
	}
	return measure.Exact, v
}

// shows reports whether the sighting is the reading, apart from rounding.
func (s sighting) shows(r measure.Reading) bool {
	wantState := r.State
	want := r.Value
	switch r.State {
	case measure.TooFew:
		wantState = measure.Missing
	case measure.AtLeast:
		want = r.Low
	case measure.NoAnswer:
		want = math.NaN()
	}
	if s.isField && r.State != measure.Exact {
		if r.State == measure.AtLeast || r.State == measure.NoAnswer {
			return s.text == "inf"
		}
		return s.text == ""
	}
	state, got := s.parse()
	tolerance := 0.006*math.Abs(want) + 0.051 // three digits, or one decimal of a share
	if s.isField {
		tolerance = 0.001
	}
	return state == wantState && (math.Abs(got-want) <= tolerance || (math.IsNaN(got) && math.IsNaN(want)))
}

func TestEveryOutputShowsTheSameReading(t *testing.T) {
	c := newCorpus(t)
	t.Run("states", func(t *testing.T) { checkCoverage(t, c) })
	t.Run("limits", func(t *testing.T) { checkLimits(t, c) })
	t.Run("failovers", func(t *testing.T) { checkFailovers(t, c) })
	for _, name := range slices.Sorted(maps.Keys(outputs)) {
		t.Run(name, func(t *testing.T) { checkOutput(t, c, name) })
	}
}

// checkCoverage expects that the runs have every state, and a value of every measure.
func checkCoverage(t *testing.T, c *corpus) {
	states := map[measure.State]bool{}
	for _, m := range measure.All() {
		hasValue := false
		for _, r := range c.runs {
			reading := m.Read(r.outcome)
			states[reading.State] = true
			hasValue = hasValue || reading.HasValue()
		}
		if !hasValue && len(c.runs) == len(scenes) {
			t.Errorf("no run has a value of %s; add one to scenes, or extend addUnsimulated", m.Called())
		}
	}
	if len(states) != 6 {
		t.Errorf("got the states %v, want all six", states)
	}
}

func checkOutput(t *testing.T, c *corpus, output string) {
	marked := 0
	reported := map[string]bool{}
	for _, s := range outputs[output](t, c) {
		r := s.measure.Read(c.runs[s.run].outcome)
		if r.IsMarked() {
			marked++
		}
		isExempt := func(e exemption) bool { return e.output == output && e.applies(s, r) }
		kind := s.measure.Name + string(r.State)
		if !s.shows(r) && !slices.ContainsFunc(exemptions, isExempt) && !reported[kind] {
			reported[kind] = true
			t.Errorf("%s: %s: got %q, want the reading %s (%s)", c.runs[s.run].scene, s.measure.Called(), s.text,
				r.Text(s.measure.Unit), r.State)
		}
	}
	if marked == 0 {
		t.Error("got no marked reading")
	}
}

// companions are limits that every run meets. They switch off the rules by which a limit also covers something else.
var companions = map[string]string{
	"unanswered <= 100%":   "a latency has the mark † and the column unanswered for the operations that it leaves out",
	"client outage < 999m": "ttr and its siblings are of all clients together, and outage shows those of single ones",
}

// looseLimit returns a limit that the value clearly meets. Unclear gaps may add half a second to an exact time.
func looseLimit(m measure.Measure, v float64) measure.Threshold {
	if m.Higher {
		return measure.Threshold{Measure: m, Equal: true, Limit: v / 2}
	}
	limit := measure.Threshold{Measure: m, Below: true, Equal: true, Limit: v}
	if m.IsOutage() {
		limit.Limit += min(v, 500)
	}
	return limit
}

// isJudgedInParts reports whether a limit on the measure must also hold in each injection, or between injections.
func isJudgedInParts(m measure.Measure, r run) bool {
	isOfPhase := strings.HasSuffix(m.Name, " during") || strings.HasSuffix(m.Name, " after")
	return isOfPhase && len(r.Injections) > 1
}

// checkLimits expects that a value without a mark meets a looser limit, and that a lower bound meets no upper one.
func checkLimits(t *testing.T, c *corpus) {
	var beside []check.Result
	for text := range companions {
		beside = append(beside, check.Result{Name: text})
	}
	for _, r := range c.runs {
		for _, m := range measure.All() {
			switch reading := m.Read(r.outcome); {
			case reading.State == measure.Exact && !isJudgedInParts(m, r):
				limit := looseLimit(m, reading.Value).WithChecks(beside)
				if got, why := limit.Apply(r.outcome, time.Second); got != check.Valid {
					t.Errorf("%s: %s is a plain %v, but a limit of %v is %v: %s", r.scene, m.Called(), reading.Value,
						limit.Limit, got, why)
				}
			case math.IsInf(reading.Rank(), 1):
				limit := looseLimit(m, 1e9).WithChecks(beside)
				if got, why := limit.Apply(r.outcome, time.Second); got == check.Valid {
					t.Errorf("%s: %s is %s, but meets a limit: %s", r.scene, m.Called(), reading.Text(m.Unit), why)
				}
			}
		}
	}
}

func TestTheLawCatchesAWrongOutput(t *testing.T) {
	unfinished := measure.Reading{State: measure.AtLeast, Value: math.Inf(1), Low: 16000}
	unclear := measure.Reading{State: measure.Unclear, Value: 0}
	for _, tc := range []struct {
		reading measure.Reading
		isField bool
		right   string
		wrong   []string
	}{
		{unfinished, false, "≥ 16.0 s", []string{"never", "16.0 s", "≥ 15.0 s", "unbounded", "-"}},
		{unfinished, true, "inf", []string{"16000", ""}},
		{unclear, false, "0 ms?", []string{"0 ms", "none"}},
		{unclear, true, "", []string{"0"}},
	} {
		for _, text := range append(tc.wrong, tc.right) {
			got := sighting{text: text, isField: tc.isField}.shows(tc.reading)
			if want := text == tc.right; got != want {
				t.Errorf("%q for %s: got accepted %t, want %t", text, tc.reading.State, got, want)
			}
		}
	}
}

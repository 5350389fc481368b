package hunt

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

const twoAreas = `
system: etcd
topology: simple
workload: [uniform, watch]
fault: [leader, pause, ring, power-cut target=all]
flags: {duration: 10s, number-nodes: [3, 5], compact-every: ["", 2s]}
areas: [{name: a}, {name: b, always: compact, most-faults: 1}]
known: [{evidence: "^recovers: .*disk full", run: power-cut, is: the disk}]
`

func space(t *testing.T) *matrix.Space {
	t.Helper()
	s, err := matrix.ParseSpace("test", []byte(twoAreas))
	require.NoError(t, err)
	return s
}

func parsed(t *testing.T, text []byte) *State {
	t.Helper()
	s, err := Parse(text)
	require.NoError(t, err)
	return s
}

func valid(traits ...string) Outcome {
	return Outcome{Summary: results.Summary{Verdict: results.StatusValid}, Traits: traits, Took: 20 * time.Second}
}

// play draws and adds runs, taking each one's traits from shows, and returns them.
func play(t *testing.T, s *State, runs int, shows func(Try) Outcome) (all []Try) {
	t.Helper()
	in := space(t)
	for range runs {
		try, err := s.Next(in.Areas)
		require.NoError(t, err)
		all = append(all, try)
		s.Add(try, shows(try), in.Known)
	}
	return all
}

// newIn has the runs with the fault show something new each.
func newIn(fault string) func(Try) Outcome {
	return func(t Try) Outcome {
		if slices.Contains(t.faultNames(), fault) {
			return valid(fmt.Sprint("log: line ", t.Number))
		}
		return valid()
	}
}

func TestRunsFitTheirArea(t *testing.T) {
	in := space(t)
	with := map[string]int{}
	for _, try := range play(t, parsed(t, nil), 300, newIn("pause")) {
		area := in.Areas[slices.IndexFunc(in.Areas, func(a matrix.Area) bool { return a.Name == try.Area })]
		own := len(try.Faults) - len(area.Always)
		_, err := try.Plan()
		assert.NoError(t, err)
		assert.True(t, (drawing{Area: area}).has(try))
		assert.GreaterOrEqual(t, own, 1)
		assert.LessOrEqual(t, own, area.Most)
		for _, f := range try.Faults {
			with[faultName(f.Entry)]++
			assert.GreaterOrEqual(t, f.At, time.Second)
			assert.LessOrEqual(t, f.At+f.For, 9*time.Second)
			assert.LessOrEqual(t, strings.Count(f.String(), "target="), 1)
		}
	}
	if with["ring"] < 30 { // which needs five nodes
		t.Errorf("runs by fault: %v", with)
	}
}

func TestTheCommandOfARunWithAHiddenFaultIsAccepted(t *testing.T) {
	for at, want := range map[time.Duration]bool{time.Second: true, 5 * time.Second: false} {
		try := play(t, parsed(t, nil), 1, newIn("pause"))[0]
		try.Faults = []Fault{
			{Entry: "leader", At: time.Second, For: 2 * time.Second}, {Entry: "pause", At: at, For: time.Second},
		}
		_, err := try.Plan()
		assert.NoError(t, err, "want --allow-overlap: %t", want)
		assert.Equal(t, want, slices.Contains(try.Arguments(), "--allow-overlap=true"),
			"want --allow-overlap: %t", want)
	}
}

// A search that is stopped after every run makes the same runs as one that is not.
func TestContinues(t *testing.T) {
	arguments := func(all []Try) (lines []string) {
		for _, t := range all {
			lines = append(lines, strings.Join(t.Arguments(), " "))
		}
		return lines
	}
	whole := parsed(t, nil)
	s := parsed(t, nil)
	want := play(t, whole, 60, newIn("pause"))
	got := []Try(nil)
	for range 60 {
		got = append(got, play(t, s, 1, newIn("pause"))...)
		s = parsed(t, s.Text())
	}
	if d := cmp.Diff(arguments(want), arguments(got)) + cmp.Diff(whole.ByFault(space(t).Areas), s.ByFault(space(t).Areas)); d != "" {
		t.Errorf("(-at once +in pieces):\n%s", d)
	}
	if fresh := s.see([]string{fmt.Sprint("log: line ", s.Areas["a"].Leads[0].Number)}); len(fresh) > 0 {
		t.Errorf("%q is new again", fresh)
	}
}

func TestPrefersWhatShowedSomethingNew(t *testing.T) {
	testenv.Long(t)
	const runs = 400
	share := func(shows func(Try) Outcome, is func(Try) bool) float64 {
		return float64(len(slices.DeleteFunc(play(t, parsed(t, nil), runs, shows), func(t Try) bool { return !is(t) }))) / runs
	}
	inB := func(t Try) bool { return t.Area == "b" }
	paused := func(t Try) bool { return slices.Contains(t.faultNames(), "pause") }
	blind, led := share(newIn(""), inB), share(newIn("compact"), inB)
	assert.LessOrEqual(t, blind, 0.6,
		"area b has %.2f of the runs where nothing is new, and %.2f where all of its own is", blind, led)
	assert.GreaterOrEqual(t, led, 0.7,
		"area b has %.2f of the runs where nothing is new, and %.2f where all of its own is", blind, led)
	if blind, led := share(newIn(""), paused), share(newIn("pause"), paused); led < blind+0.08 {
		t.Errorf("pause is in %.2f of the runs where nothing is new, and in %.2f where all of its own is", blind, led)
	}
}

func TestWhatIsNew(t *testing.T) {
	s := parsed(t, nil)
	try := Try{Area: "a", Faults: []Fault{{Entry: "pause"}}}
	slow := valid("log: x", "order: pause struck, leader healed", "order: pause struck, nobody leads")
	lagging := valid("log: y")
	slow.Summary.Settle = new(20.0)
	slow.Summary.Findings.Undecided = []string{"watch"}
	lagging.Summary.Verdict = results.StatusInconclusive
	for i, c := range []struct {
		Outcome
		want []string
	}{
		{slow, []string{"near miss: watch undecided, with pause in a", "near miss: settled after 16 s or more, with pause in a", "log: x", "order: pause struck, nobody leads"}},
		{slow, nil},
		{lagging, nil},
		{valid("log: x", "log: y"), []string{"log: y"}},
	} {
		if fresh, _ := s.Add(try, c.Outcome, nil); !slices.Equal(fresh, c.want) {
			t.Errorf("run %d: %q, want %q", i+1, fresh, c.want)
		}
	}
}

// The tables count what the runs were, and an explanation covers no other failure.
func TestTables(t *testing.T) {
	s := parsed(t, nil)
	in := space(t)
	add := func(times int, verdict results.Status, fault, name, detail string) {
		for range times {
			o := Outcome{Command: "reckon " + fault, Summary: results.Summary{Verdict: verdict}}
			o.Summary.Checks = []check.Result{{Name: "linearizable", Verdict: check.Invalid, NotGuaranteed: true}, {Name: name, Verdict: check.Invalid, Detail: detail}}
			s.Add(Try{Area: "a", Faults: []Fault{{Entry: fault}, {Entry: fault + " target=all"}}}, o, in.Known)
		}
	}
	add(29, results.StatusValid, "pause", "", "")
	add(5, results.StatusInconclusive, "pause", "", "")
	add(2, results.StatusUnknown, "leader", "", "")
	add(4, results.StatusInvalid, "power-cut", "recovers", "n1 ended: disk full")
	add(1, results.StatusInvalid, "leader", "recovers", "n1 ended: disk full")
	add(1, results.StatusInvalid, "leader", "recovers", "n2 ended: disk full")
	add(1, results.StatusInvalid, "leader", "watch durable", "n2 ended: disk full")
	want := [][]string{
		{"area", "runs", "valid", "invalid", "no result", "left open"}, {"a", "43", "29", "7", "7", "10 %"}, {"b", "0", "0", "0", "0", "100 %"},
		{"invalid runs", "in", "cause"}, {"4", "a", "the disk"},
		{"2", "a", "not explained: recovers: n1 ended: disk full"}, {"1", "a", "not explained: durable: n2 ended: disk full"},
		{"fault", "a", "b"}, {"compact", "", "100 % (0)"}, {"leader", "100 % (0)", "100 % (0)"}, {"pause", "10 % (29)", "100 % (0)"},
		{"power-cut", "100 % (0)", "100 % (0)"}, {"ring", "100 % (0)", "100 % (0)"},
	}
	if d := cmp.Diff(want, slices.Concat(s.ByArea(in.Areas), s.ByCause(in.Known), s.ByFault(in.Areas))); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

func TestKnownFailureHidesNoOtherCheck(t *testing.T) {
	o := Outcome{Command: "reckon power-cut", Summary: results.Summary{Verdict: results.StatusInvalid, Checks: []check.Result{
		{Name: "recovers", Verdict: check.Invalid, Detail: "disk full"}, {Name: "durable", Verdict: check.Invalid, Detail: "lost"},
	}}}
	if _, f := parsed(t, nil).Add(Try{Area: "a"}, o, space(t).Known); f.Evidence != "durable: lost" {
		t.Errorf("%+v", f)
	}
}

// A value that reckon refuses would never be drawn, and so seem to have been searched.
func TestEveryValueMustFit(t *testing.T) {
	for from, to := range map[string]string{"watch]": "wach]", "system: etcd": "system: [etcd, ectd]", `["", 2s]`: `["", banana]`, "[3, 5]": "3"} {
		s, err := matrix.ParseSpace("test", []byte(strings.Replace(twoAreas, from, to, 1)))
		require.NoError(t, err)
		_, err = Samples(s.Areas[0])
		assert.ErrorContains(t, err, "fits none", to)
	}
}

// A bug that is as likely as Open says escapes one search of twenty.
func TestOpen(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for _, runs := range []int{1, 10, 300} {
		const searches = 10_000
		escaped := 0
		p := open(runs)
		for range searches {
			n := 0
			for n < runs && rng.Float64() >= p {
				n++
			}
			if n == runs {
				escaped++
			}
		}
		if share := float64(escaped) / searches; math.Abs(share-0.05) > 0.007 {
			t.Errorf("%d runs: a bug of %.4f escaped %.3f of the searches", runs, p, share)
		}
	}
}

// The clock counts the seconds in which a real run was under way, once however many were, and never more.
func TestClock(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	s := parsed(t, nil)
	busy := map[int]bool{}
	end := 100
	for i := range 500 {
		end += rng.IntN(30)
		o := valid()
		simulated := i%10 == 0
		o.Began = time.Unix(int64(end-20), 0)
		s.Add(Try{Area: fmt.Sprint(simulated), Simulated: simulated}, o, nil)
		for second := end - 20; second < end && !simulated; second++ {
			busy[second] = true
		}
	}
	want := fmt.Sprintf("Real runs: 450, in %.2f hours by the clock; their lengths add up to 2.50 hours. Simulated runs: 50.", float64(len(busy))/3600)
	if assert.Equal(t, time.Duration(len(busy))*time.Second, s.Clock) {
		assert.Equal(t, want, s.Hours())
	}
}

// Every fault of the project's own files fits a run, and the state of its search can be read.
func TestProjectFiles(t *testing.T) {
	t.Chdir(testenv.Path())
	for _, file := range testenv.Few(1, []string{"scripts/studies/search/search.yaml", "examples/search.yaml"}) {
		s, err := matrix.ReadSpace(file)
		require.NoError(t, err)
		for _, a := range s.Areas {
			delete(a.Flags, "program-root") // which scripts/studies/search/run makes
			if _, err := Samples(a); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
	}
	text, err := os.ReadFile("scripts/studies/search/search.state.yaml")
	if assert.NoError(t, err, "the state has no runs") {
		assert.NotZero(t, parsed(t, text).Runs, "the state has no runs")
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte("search: 1\nbegun: 3\nareas: {a: {runs: 2, valid: 1, yield: 0.5, leads: [{run: 1, words: [etcd, simple, watch], faults: [{fault: pause, at: 1s, for: 2s}]}]}}\nseen: AAAAAQ=="))
	f.Add([]byte("search: 1\nfailures: [null]\nareas: {a: null}"))
	f.Fuzz(func(t *testing.T, text []byte) {
		if s, err := Parse(text); err == nil {
			play(t, s, 2, newIn("pause"))
			parsed(t, s.Text())
		}
	})
}

package tune

import (
	"errors"
	"io"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

func point(election time.Duration, preVote bool, outage float64, changes int) Point {
	return Point{Setup: Setup{election, election / 10, preVote}, Outages: []float64{outage, outage, outage, outage, outage, outage}, Changes: changes, Calm: 24 * time.Hour}
}

// The shortest outage that costs no healthy leader is advised, with pre-vote where that is no worse.
func TestAdvise(t *testing.T) {
	fast := point(100*time.Millisecond, true, 150, 40)
	plain := point(300*time.Millisecond, false, 400, 0)
	voted := point(300*time.Millisecond, true, 400, 0)
	slow := point(time.Second, true, 1300, 0)
	all := []Point{slow, plain, fast, voted}
	p, ok := advise(all, 0)
	assert.True(t, ok)
	assert.Equal(t, voted.Setup, p.Setup)
	front := front(all)
	if assert.Len(t, front, 3) {
		assert.Equal(t, fast.Setup, front[0].Setup)
	}
	if p, ok := advise([]Point{fast}, 0); ok {
		t.Errorf("advises %+v, which replaces healthy leaders", p)
	}
	p, ok = advise(all, 500*time.Millisecond)
	assert.True(t, ok, "below ten round trips")
	assert.Equal(t, slow.Setup, p.Setup, "below ten round trips")
	text := markdownTable(tableRows(all, nil, 0))
	assert.Equal(t, 3, strings.Count(text, "Pareto-optimal"))
	assert.Equal(t, 1, strings.Count(text, "ADVISED"))
	rows := tableRows(all, nil, 200*time.Millisecond)
	var printed strings.Builder
	printTable(&printed, rows)
	if strings.ContainsAny(printed.String(), "|*") {
		t.Errorf("the terminal gets Markdown:\n%s", &printed)
	}
	text = markdownTable(rows)
	assert.Equal(t, 1, strings.Count(text, "below ten round trips"))
	assert.Equal(t, 3, strings.Count(text, "| 0 in 24h |"))
	assert.Contains(t, text, "| 40 (28.6 to 54.5) |")
	for _, want := range []string{
		"--election-timeout=300 --heartbeat-interval=30 --pre-vote=true\n", "0.40 s after", "1.30 s with etcd's default",
		"in 24h. With 95 % confidence, that is fewer than 3.7 a day", "fast disks",
	} {
		if text := advice(all, 0, new(Options).describeDisks()); !strings.Contains(text, want) {
			t.Errorf("%q is not in\n%s", want, text)
		}
	}
	if text := advice([]Point{fast}, 0, ""); !strings.Contains(text, "Try longer ones") {
		t.Error(text)
	}
}

// Both intervals hold what they are about in some 95 % of all measurements.
func TestIntervalsCover(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	const times, mean, rate = 4000, 100.0, 5.0
	median := 0
	daily := 0
	for range times {
		p := Point{Calm: 24 * time.Hour}
		for range 50 {
			p.Outages = append(p.Outages, rng.ExpFloat64()*mean)
		}
		slices.Sort(p.Outages)
		if _, low, high := p.Median(); low <= mean*math.Ln2 && mean*math.Ln2 <= high {
			median++
		}
		for at := rng.ExpFloat64() / rate; at < 1; at += rng.ExpFloat64() / rate {
			p.Changes++
		}
		if _, low, high := p.Daily(); low <= rate && rate <= high {
			daily++
		}
	}
	for what, held := range map[string]int{"median": median, "rate": daily} {
		share := float64(held) / times
		assert.GreaterOrEqual(t, share, 0.94, "the interval of the %s holds it in %.3f of all cases", what, share)
		assert.LessOrEqual(t, share, 0.99, "the interval of the %s holds it in %.3f of all cases", what, share)
	}
}

// By default all usual settings are tried alike; a quick study begins with ten round trips and etcd's default.
func TestWhatIsTried(t *testing.T) {
	p := planOf(t, "15ms")
	for _, c := range []struct {
		args             []string
		first            time.Duration
		settings, trials int
	}{
		{nil, 100 * time.Millisecond, 40, 40 * (50 + 60)},
		{[]string{"--quick"}, 300 * time.Millisecond, 2, 2 * (50 + 6)},
	} {
		u := &tuner{args: p.Args, given: plan.Flags{}}
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		u.Bind(fs)
		require.NoError(t, errors.Join(fs.Parse(c.args), u.plan(p)))
		n := len(u.trials())
		assert.Equal(t, 300*time.Millisecond, u.floor, "%v", c.args)
		assert.Equal(t, c.first, u.setups[0].Election, "%v", c.args)
		assert.Len(t, u.setups, c.settings, "%v", c.args)
		assert.Equal(t, c.trials, n, "%v", c.args)
	}
}

// planOf returns the plan of a study on links of that latency.
func planOf(t *testing.T, latency string) *plan.Plan {
	t.Helper()
	args := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "leader"}
	p, err := plan.Simulated(args, plan.Flags{"link-latency": {latency}})
	require.NoError(t, err)
	p.Given = []string{"link-latency"}
	return p
}

// A quick study passes over a timeout that slow disks make too short, stops at the first that is long enough, and
// watches that one for all of --calm, in whole runs.
func TestQuickStudy(t *testing.T) {
	testenv.Long(t)
	o := Options{
		quick: true, timeouts: []string{"3s", "100ms", "2s"}, runs: 5, calm: quickCalmDuration + calmRunDuration + time.Minute,
		flush: 50 * time.Millisecond, shard: "all",
	}
	var out, progress strings.Builder
	require.NoError(t, o.Run(&out, &progress, planOf(t, "2ms"), t.TempDir()))
	text := progress.String() + out.String()
	for want, there := range map[string]bool{
		"first answer: an election timeout of 2s": true, "\n100ms             10ms ": true, "\n3s ": false,
		"--election-timeout=2000 ": true, "No healthy leader was replaced in 1h10m.": true,
	} {
		if strings.Contains(text, want) != there {
			t.Errorf("%q: want %t in\n%s", want, there, text)
		}
	}
}

// A study makes each of its runs once, comes to the same when it is cut in two, and says that disks whose
// flushes often take as long as the election timeout cost healthy leaders.
func TestStudy(t *testing.T) {
	testenv.Long(t)
	p := planOf(t, "2ms")
	o := Options{timeouts: []string{"100ms", "1s"}, runs: 5, calm: calmRunDuration, flush: 50 * time.Millisecond, shard: "all"}
	said := func(dir string) string {
		t.Helper()
		var out strings.Builder
		require.NoError(t, o.Run(&out, io.Discard, p, dir))
		text, _, _ := strings.Cut(out.String(), "figure:")
		return text
	}
	whole := said(t.TempDir())
	parts := t.TempDir()
	o.shard = "1/2"
	if text := said(parts); !strings.Contains(text, "24 of 48 runs are done") {
		t.Error(text)
	}
	o.shard = "all"
	if again := said(parts); again != whole {
		t.Errorf("in two parts:\n%s\nat once:\n%s", again, whole)
	}
	rows := regexp.MustCompile(`(?m)^(\S+) +\S+ +(?:yes|no) +[^)]*\) +(\S+)`).FindAllStringSubmatch(whole, -1)
	if len(rows) == 0 {
		t.Errorf("no table in\n%s", whole)
	}
	for _, row := range rows {
		if timeout, replaced := row[1], row[2]; (replaced == "0") != (timeout == "1s") {
			t.Errorf("%s", row[0])
		}
	}
}

// A disk that is fast but for one fsync in a hundred costs healthy leaders, unless the election timeout is longer than
// that fsync.
func TestRareLongFsyncs(t *testing.T) {
	tuner := &tuner{args: planOf(t, "2ms").Args, given: plan.Flags{"link-latency": {"2ms"}}}
	require.NoError(t, tuner.fsyncs.Set("1ms-2ms:99,400ms-500ms:1"))
	for election, stable := range map[time.Duration]bool{100 * time.Millisecond: false, 2 * time.Second: true} {
		setup := Setup{Election: election, Heartbeat: election / 10, PreVote: true}
		changes, err := tuner.simulateTrial(t.Context(), trial{Setup: setup, seed: 1})
		assert.NoError(t, err, "%v", election)
		assert.Equal(t, stable, changes == "0", "%v", election)
	}
	if title := tuner.form().Title; !strings.Contains(title, "400ms-500ms:1") {
		t.Errorf("a study of another disk would continue this one: %s", title)
	}
}

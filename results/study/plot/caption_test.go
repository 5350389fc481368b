package plot

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// editedRuns returns a run under each of the faults, whose summary edit changes.
func editedRuns(t *testing.T, faults []string, edit func(i int, s *results.Summary)) []compare.Run {
	t.Helper()
	side, err := compare.Load([]string{resultstest.ComparedSide(t, t.TempDir(), "m", len(faults), func(i int) resultstest.ComparedRun {
		return resultstest.ComparedRun{Fault: faults[i], TTR: []float64{900}, Edit: func(s *results.Summary) { edit(i, s) }}
	})})
	require.NoError(t, err)
	return side.Runs
}

// lineWith returns the line of the text that has the part, or "".
func lineWith(text, part string) string {
	for line := range strings.SplitSeq(text, "\n") {
		if strings.Contains(line, part) {
			return line
		}
	}
	return ""
}

func TestCaptionNamesTheFabric(t *testing.T) {
	for backends, want := range map[[2]string]string{
		{"netem", "netem"}:                     "Fabric: tc netem.",
		{"userspace", "userspace"}:             "Fabric: reckon's switch.",
		{"direct", "netem"}:                    "Fabric: reckon's switch (direct) in 1 run; tc netem in 1 run.",
		{results.Simulated, results.Simulated}: "",
		{results.Elsewhere, results.Elsewhere}: "",
	} {
		runs := editedRuns(t, []string{"leader", "pause"}, func(i int, s *results.Summary) {
			s.Links.Backend = backends[i]
		})
		if got := lineWith(sheetOf(t, runs, "ttr").caption(), "Fabric"); got != want {
			t.Errorf("%v: got %q, want %q", backends, got, want)
		}
	}
}

func TestCaptionSaysThatTheClientIsTuned(t *testing.T) {
	type setup struct{ system, backend, keepalive, clientCmd string }
	etcd := setup{"etcd", "netem", "10s", ""}
	simulated := setup{"etcd", results.Simulated, "10s", ""}
	usersClient := setup{"etcd", "netem", "10s", "python3 client.py"}
	for _, tc := range []struct {
		name   string
		setups []setup
		want   string // the subject of the line
	}{
		{"real", []setup{etcd}, "Client"},
		{"another build without pings", []setup{{"etcd@bin/etcd", "userspace", "0s", ""}}, "Client"},
		{"observed", []setup{{"etcd", results.Elsewhere, "10s", ""}}, "Client"},
		{"gossip", []setup{{"gossip", "netem", "", ""}}, "Client"},
		{"simulated", []setup{simulated}, ""},
		{"the user's client", []setup{usersClient}, ""},
		{"another store", []setup{{"program", "netem", "", ""}}, ""},
		{"mixed", []setup{etcd, usersClient}, "Client in 1 run"},
	} {
		dir := resultstest.ComparedSide(t, t.TempDir(), "m", 2, func(i int) resultstest.ComparedRun {
			c := tc.setups[i%len(tc.setups)]
			return resultstest.ComparedRun{
				System: c.system, Fault: []string{"leader", "pause"}[i], TTR: []float64{900},
				Flags: map[string]string{"client-keepalive": c.keepalive, "client-cmd": c.clientCmd},
				Edit:  func(s *results.Summary) { s.Links.Backend = c.backend },
			}
		})
		side, err := compare.Load([]string{dir})
		require.NoError(t, err)
		caption := sheetWith(t, side.Runs, "--panel=ttr", "--x=fault").caption()
		if got, _, _ := strings.Cut(lineWith(caption, "tuned to reconnect"), ":"); got != tc.want {
			t.Errorf("%s: got a line about %q, want %q in\n%s", tc.name, got, tc.want, caption)
		}
	}
}

func TestCaptionHasTheUsersFaultsAndEachTopologysLinks(t *testing.T) {
	for wan, want := range map[[2]float64]string{
		{5, 40}:  "Links, one way: star 20.0 ms; wan 5.00 ms to 40.0 ms.",
		{20, 20}: "", // the setup has them
	} {
		faults := []string{"leader", "pause"}
		runs := editedRuns(t, faults, func(i int, s *results.Summary) {
			s.Setup = &results.Setup{Nodes: 3, LinkLatency: &[][2]float64{{20, 20}, wan}[i]}
			s.Injections = []results.Injection{{Fault: faults[i], Detail: "n1", InEffect: new(5.0)}}
		})
		runs[0].Axes["topology"] = "star"
		runs[1].Axes["topology"] = "wan"
		caption := sheetWith(t, runs, "--panel=ttr", "--x=fault", "--color=topology", "--label=pause=freeze").caption()
		if got := lineWith(caption, "Links"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got, want := lineWith(caption, "Faults"), ": freeze (n1); leader (n1)."; !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want it to end with %q", got, want)
		}
	}
}

func TestCaptionExplainsTheMarksWithoutALegend(t *testing.T) {
	const timeout, cross, triangle = "operation timeout of 5.00 s", "A cross marks", "A triangle at the top"
	for _, tc := range []struct {
		name            string
		repeats         int
		p99, unanswered float64 // of the first run
		want            []string
	}{
		{"one run", 1, 100, 0, nil},
		{"few runs", 5, 4000, 0, []string{rangeSentence}},
		{"enough runs", 6, 100, 0, []string{intervalSentence}},
		{"near the timeout", 1, 4900, 0, []string{timeout}},
		{"unanswered", 1, 100, 0.05, []string{cross}},
		{"unbounded", 1, math.Inf(1), 0, []string{timeout, triangle}},
	} {
		runs := sweepRuns(slices.Repeat([]string{"leader --op-timeout=5s", "pause --op-timeout=5s"}, tc.repeats)...)
		runs[0].Values["p99"] = tc.p99
		runs[0].Unanswered = map[string]float64{"p99": tc.unanswered}
		caption := sheetWith(t, runs, "--panel=p99", "--no-legend").caption()
		for _, sentence := range []string{rangeSentence, intervalSentence, timeout, cross, triangle} {
			if got, want := strings.Contains(caption, sentence), slices.Contains(tc.want, sentence); got != want {
				t.Errorf("%s: has %q: got %t, want %t", tc.name, sentence, got, want)
			}
		}
	}
	runs := sweepRuns("leader --op-timeout=50ms", "pause --op-timeout=50ms")
	if got := lineWith(sheetOf(t, runs, "ttr").caption(), "operation timeout"); got != "" {
		t.Errorf("got %q for a measure that is no latency", got)
	}
}

func TestOverviewSaysWhenEachFaultEnds(t *testing.T) {
	for _, tc := range []struct {
		faults string
		ends   []float64
		want   string
	}{
		{"leader pause", []float64{20, 20}, "from 10 to 20 s"},
		{"kill-n leader pause", []float64{30, 20, 20}, "from 10 to 20 s, but kill-n from 10 to 30 s"},
		{"leader leader", []float64{20, 30}, "between 10 and 30 s"},
		{"leader pause pause", []float64{20, 15, 20}, "between 10 and 20 s"},
		{"a b c d e f", []float64{11, 12, 13, 14, 15, 16}, "between 10 and 16 s"},
	} {
		runs := editedRuns(t, strings.Fields(tc.faults), func(i int, s *results.Summary) {
			s.Injections = []results.Injection{{
				Planned: [2]float64{10, tc.ends[i]}, Acted: new(10.0), InEffect: new(10.0),
			}}
		})
		if got, want := timingNotes(runs)[1], "Faults: "+tc.want+"."; got != want {
			t.Errorf("%s: got %q, want %q", tc.faults, got, want)
		}
	}
}

package simulate

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

// A faultStory is what the result of a fault says, whatever the seed. In its patterns, LEADER stands for the first
// leader, and WORST for the node that did not answer for longest.
type faultStory struct {
	fault      string
	flags      []string
	headline   string   // a pattern that the headline must match
	never      string   // a pattern that it must not match
	rows       []string // patterns of rows
	thresholds []string // that the run must meet
}

const (
	allAnswered = ` 0 of [\d,]+ operations unanswered\.`
	noneMissed  = `missed SLO: 0 %`
	someMissed  = `missed SLO: (0\.|[1-9])`
	anyOutage   = `Longest|No clear`
)

// tenCuts gives an intermittent fault as long as it has in a run of the default length.
var tenCuts = []string{"duration=24s", "fault-at=2s", "fault-for=20s"}

var mainFaults = []faultStory{
	{
		fault: "none", headline: `No outage\.` + allAnswered, never: anyOutage,
		rows: []string{"fault: none", noneMissed}, thresholds: []string{"part outage < 200ms"},
	},
	{
		fault: "leader", headline: `Longest outage [\d.]+ m?s \(leader LEADER killed\)`, never: "No clear",
		rows:       []string{`outage: .*all clients, from (5\.9|6\.\d) s`, someMissed},
		thresholds: []string{"outage > 900ms", "member outage > 6s"},
	},
	{
		fault: "partial-partition", headline: `No outage \(leader LEADER cut from follower WORST\)`,
		never: anyOutage + "|" + allAnswered,
		rows:  []string{`unanswered: .* of them through WORST`, `not answering: WORST`, someMissed},
		thresholds: []string{
			"part outage < 200ms", "client outage < 300ms", "reads outage < 300ms", "writes outage < 300ms",
			"errors > 1.5%", "member outage > 5.5s", // the cut outlasts the operations' timeout by a second
		},
	},
	{
		fault: "intermittent-partial", flags: tenCuts,
		headline: `No outage \(10 cuts of 1 s\)`, never: anyOutage,
		rows:       []string{`fault: 2.0 to 21.0 s, 10 cuts of 1 s: leader LEADER cut from follower WORST\n`, someMissed},
		thresholds: []string{"part outage < 200ms"},
	},
	{
		fault: "intermittent-full", flags: tenCuts,
		headline: `No outage \(10 cuts of 1 s\)`, never: anyOutage,
		rows:       []string{`fault: 2.0 to 21.0 s, 10 cuts of 1 s: follower WORST cut off\n`, someMissed},
		thresholds: []string{"part outage < 200ms"},
	},
	{
		fault:    "kill-n",
		headline: `(No outage \(follower WORST|Longest outage [\d.]+ m?s \(leader LEADER) killed\)`, never: "No clear",
		rows: []string{`not answering: WORST ≥18.0 s`},
	},
}

// variedFaults are the main faults with flags that change the story, or must not change it.
var variedFaults = []faultStory{
	{
		fault: "kill-n", flags: []string{"fault-target=follower"},
		headline: `No outage \(follower WORST killed\)`, never: anyOutage, thresholds: []string{"leader changes = 0"},
	},
	{
		fault: "kill-n", flags: []string{"fault-target=leader", "kill-n=2", "number-nodes=5"},
		headline: `Longest outage .* \(leader LEADER and follower n\d killed\)`, never: "≥",
	},
	{
		fault: "partial-partition", flags: []string{"balance=pinned"},
		headline: `Outage .* for data centre \d \(c\d\) `, never: "No clear",
		rows: []string{"one way, pinned clients, ", someMissed}, thresholds: []string{"part outage > 5.5s"},
	},
	{fault: "partial-partition", flags: []string{"rate=30"}, headline: "No outage", never: allAnswered},
	{fault: "partial-partition", flags: []string{"number-clients=3"}, headline: "No outage", never: allAnswered},
	{fault: "partial-partition", flags: []string{"fault-for=12s"}, headline: "No outage", never: allAnswered},
	{
		fault: "detach-follower", headline: "No outage", never: allAnswered,
		flags: []string{"link-loss=0.1", "link-jitter=2ms", "link-rate=100mbit", "failure-timeout=2s"},
		rows:  []string{"one way, jitter 2.00 ms, loss 0.1%, shared rate 100 Mbit/s, election timeout 2.00 s, 100 ops/s"},
	},
}

func TestMainFaultsTellOneStoryForEverySeed(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
	run := func(stories []faultStory, topology string, seeds int) {
		for _, story := range stories {
			t.Run(fmt.Sprint(topology, " ", story.fault, story.flags), func(t *testing.T) {
				t.Parallel()
				flags := append([]string{"duration=18s"}, story.flags...)
				for seed := 1; seed <= seeds; seed++ {
					_, _, s := simulated(t, "etcd "+topology+" uniform "+story.fault, seed, flags...)
					story.check(t, s)
				}
			})
		}
	}
	seeds := 20
	run(mainFaults, "simple", seeds)
	run(mainFaults, "wan", seeds)
	run(variedFaults, "wan", 5)
}

func (story faultStory) check(t *testing.T, s results.Summary) {
	t.Helper()
	worst := results.Worst(s.Outages.Members).Name
	if len(s.Findings.Members) > 0 {
		worst = s.Findings.Members[0].Member
	}
	names := strings.NewReplacer("LEADER", s.Leaders.List[0].Node, "WORST", worst)
	expect := func(text, pattern string, want bool) {
		t.Helper()
		if regexp.MustCompile(names.Replace(pattern)).MatchString(text) != want {
			t.Errorf("seed %d: a match of %q must be %t in: %s", s.Seed, names.Replace(pattern), want, text)
		}
	}
	expect(s.Answer, "^VALID  "+story.headline, true)
	expect(s.Answer, `Latency p50 [\d.]+ m?s, p99 [\d.]+ m?s\. 0 of [\d,]+ acknowledged writes lost\.$`, true)
	expect(s.Answer, story.never, false)
	rows := rowText(scorecard.Of(s))
	for _, pattern := range story.rows {
		expect(rows, pattern, true)
	}
	expect(rows, `warning|\bdown\b`, false)
	for _, threshold := range story.thresholds {
		if held := measure.ApplyText(threshold, s, time.Second); held.Verdict != check.Valid {
			t.Errorf("seed %d: %s: %s", s.Seed, threshold, held.Detail)
		}
	}
	checkHeadline(t, s)
}

func TestAMissedThresholdNamesItsOutage(t *testing.T) {
	for _, fault := range []string{"none", "leader", "partial-partition", "isolate"} {
		_, _, s := simulated(t, "etcd wan uniform "+fault, 1, "duration=18s", "balance=pinned")
		for _, name := range []string{"part outage", "outage of all clients", "client outage", "reads outage", "writes outage"} {
			m, err := measure.Find(name)
			require.NoError(t, err)
			s.Thresholds = []check.Result{measure.ApplyText(name+" < 1ms", s, time.Second)}
			value := m.Read(measure.From(s)).Value
			headline := headline.Answer(s)
			// With pinned clients, the longest outage is that of one client, which must not have the name of all.
			hasValue := strings.Contains(headline, m.Format(value)+" for ")
			if strings.Contains(strings.ToLower(headline), "longest outage") || !hasValue {
				t.Errorf("%s, %s is %s: %s", fault, name, m.Format(value), headline)
			}
		}
	}
}

func TestOnlyAnUnplannedLackOfBaselineGetsAWarning(t *testing.T) {
	for _, c := range []struct {
		fault, flag string
		want        bool
	}{
		{"kill-n", "fault-for=3s", false}, {"kill-n", "fault-at=100ms", true}, {"leader", "fault-at=100ms", true},
		{"leader-only", "fault-at=0s", false}, {"clock-skew", "fault-for=3s", false}, {"lossy", "fault-at=0s", false},
	} {
		_, _, s := simulated(t, "etcd simple uniform "+c.fault, 1, "duration=9s", c.flag)
		if slices.Contains(s.Findings.WarningKinds, results.WarnNoBaseline) != c.want {
			t.Errorf("%+v: warnings %v", c, s.Findings.WarningKinds)
		}
	}
}

package measure

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

func TestMeasuresKnowWhenTheyChanged(t *testing.T) {
	if redefined[results.DefinitionsVersion] == nil {
		t.Fatalf("add the measures that definitions %d changed to redefined", results.DefinitionsVersion)
	}
	var calm, faulty Outcome
	calm.Outages.Members = []results.Part{{Name: "n1"}}
	faulty.Setup = &results.Setup{LinkLatency: &[2]float64{20, 20}}
	faulty.Outages.Members = []results.Part{{Name: "n1", Reads: &results.Gap{Possible: [][2]float64{{1, 2}}}}}
	faulty.FaultFrom = new(1.0)
	faulty.Kibishii = &results.Kibishii{Damaged: []results.DamagedPath{{}}}
	ttr, _ := Find("ttr")
	for did, want := range map[results.ActionKind]bool{results.Killed: true, results.Partitioned: false} {
		o := faulty
		o.Injections = []results.Injection{{TookLeader: true, Action: &results.Action{Kind: did}}}
		if ttr.UnchangedSince(5, o) != want {
			t.Errorf("the leader was %s: want unchanged=%v", did, want)
		}
	}
	for name, changed := range map[string]bool{
		"ttr": true, "part outage": true, "incomplete passes": true, "pass time during": true, "damaged files": true,
		"member outage": false, "p99": false, "errors": false, "failed passes": false,
	} {
		m, err := Find(name)
		assert.NoError(t, err,
			"%s: want it unchanged since 5 in a calm run, and changed=%v in another; %v", name, changed, err)
		assert.True(t, m.UnchangedSince(5, calm),
			"%s: want it unchanged since 5 in a calm run, and changed=%v in another; %v", name, changed, err)
		assert.NotEqual(t, changed, m.UnchangedSince(5, faulty),
			"%s: want it unchanged since 5 in a calm run, and changed=%v in another; %v", name, changed, err)
		today := results.DefinitionsVersion
		assert.False(t, m.UnchangedSince(4, calm),
			"%s: want it changed in unknown definitions, and unchanged in today's", name)
		assert.False(t, m.UnchangedSince(today+1, calm),
			"%s: want it changed in unknown definitions, and unchanged in today's", name)
		assert.True(t, m.UnchangedSince(today, faulty),
			"%s: want it changed in unknown definitions, and unchanged in today's", name)
	}
}

func TestDefinitions7ChangeOnlyWhatTheyCorrect(t *testing.T) {
	killedLeader := func() (o Outcome) {
		o.LoadEnd = 30
		o.FaultFrom = new(10.0)
		o.Setup = &results.Setup{LinkLatency: &[2]float64{20, 20}}
		o.Injections = []results.Injection{{
			InEffect: new(10.0), Healed: new(20.0), Action: &results.Action{Kind: results.Killed},
		}}
		o.Unavailability.Outages = []results.Outage{{At: [2]float64{10, 12}}}
		o.Outages.Members = []results.Part{{Name: "n1", Unable: [][2]float64{{10, 12}}}}
		o.Answers.All = &results.AnswerStats{Sent: 100, Unanswered: 10}
		o.Latency.All = &results.Quantiles{N: 90}
		return o
	}
	staysDown := func(o *Outcome) { o.Unavailability.Outages[0].At[1] = 30 }
	slowLinks := func(o *Outcome) { o.Setup.LinkLatency[1] = 150 }
	healedLate := func(o *Outcome) { o.Injections[0].Healed = new(30.1) }
	nodesAble := func(o *Outcome) { o.Outages.Members[0].Unable = nil }
	countedWaiters := func(o *Outcome) { o.Latency.All.N = 95 }
	restored := func(o *Outcome) { o.Injections[0].Fault = "restore-snapshot" }
	names := []string{"outage", "good", "p99", "p99 before", "errors", "throughput", "leader changes"}
	for name, tc := range map[string]struct {
		changes []func(*Outcome)
		want    []string
	}{
		"a leader kill":               {nil, nil},
		"a leader kill on slow links": {[]func(*Outcome){slowLinks}, nil},
		"a stall":                     {[]func(*Outcome){nodesAble}, nil},
		"a stall on slow links":       {[]func(*Outcome){slowLinks, nodesAble}, []string{"outage", "good"}},
		"down after the heal":         {[]func(*Outcome){staysDown}, []string{"good", "p99", "errors", "throughput"}},
		"healed after the load":       {[]func(*Outcome){staysDown, healedLate}, nil},
		"latencies of the unanswered": {[]func(*Outcome){staysDown, healedLate, countedWaiters}, []string{"p99"}},
		"a restore":                   {[]func(*Outcome){restored}, names},
	} {
		o := killedLeader()
		for _, change := range tc.changes {
			change(&o)
		}
		got := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			m, err := Find(name)
			return err != nil || !redefinedIn7(m, o)
		})
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: got changes of %q, want %q", name, got, tc.want)
		}
	}
}

func TestDefinitions8ChangeOnlyWhatTheyCorrect(t *testing.T) {
	killedLeader := func() (o Outcome) {
		o.LoadEnd = 30
		o.FaultFrom = new(10.0)
		o.Setup = &results.Setup{Nodes: 1, Version: "etcd 3.7.5"}
		o.Injections = []results.Injection{{TookLeader: true}}
		o.Leaders.Changes = 1
		o.Outages.Members = []results.Part{{Name: "n1", Unable: [][2]float64{{10, 20}}}}
		o.Outages.Members[0].Length = 40
		o.Outages.Members[0].Ops.Offered = 9
		o.Outages.Members[0].Usual = new(500.0)
		o.Answers.After = &results.AnswerStats{Sent: 100}
		o.Latency.After = &results.Quantiles{P50: 120, P99: 165}
		return o
	}
	names := []string{"outage", "p99", "errors", "throughput", "throughput after", "leader changes", "member outage"}
	simulated := func(o *Outcome) { o.Setup.Version = results.Simulated }
	for name, tc := range map[string]struct {
		change func(*Outcome)
		want   []string // besides the throughput of a phase
	}{
		"a leader kill":     {func(*Outcome) {}, nil},
		"a simulated kill":  {simulated, nil},
		"a backlog":         {func(o *Outcome) { o.Latency.After.P99 = 230 }, []string{"throughput"}},
		"timeouts":          {func(o *Outcome) { o.Answers.After.Unanswered = 1 }, []string{"throughput"}},
		"an unused node":    {func(o *Outcome) { o.Setup.Nodes = 2 }, []string{"member outage"}},
		"a very short kill": {func(o *Outcome) { o.Outages.Members[0].Unable[0][1] = 10.2 }, []string{"member outage"}},
		"a placed leader":   {func(o *Outcome) { simulated(o); o.Injections = nil }, []string{"leader changes"}},
		"a handover": {
			func(o *Outcome) { simulated(o); o.Injections[0].TookLeader = false },
			[]string{"outage", "p99", "errors", "throughput", "leader changes", "member outage"},
		},
	} {
		o := killedLeader()
		tc.change(&o)
		for _, measure := range names {
			m, err := Find(measure)
			want := measure == "throughput after" || slices.Contains(tc.want, measure)
			got := !m.UnchangedSince(7, o)
			assert.NoError(t, err, "%s: %s", name, measure)
			assert.Equal(t, want, got, "%s: %s", name, measure)
		}
	}
}

func TestDefinitions9ChangeOnlyWhatTheyCorrect(t *testing.T) {
	for name, fromInjections := range map[string]int{ // 3 stands for never
		"throughput during": 1, "goodput{node=n1} during": 1, "tcp backlog": 1, "busiest link": 2, "slowest disk": 0,
		"throughput": 3, "throughput before": 3, "p99 during": 3, "outage": 3,
	} {
		m, err := Find(name)
		for n := range 3 {
			got := !m.UnchangedSince(8, Outcome{Injections: make([]results.Injection, n)})
			want := n >= fromInjections
			assert.NoError(t, err, "%s, with %d injections", name, n)
			assert.Equal(t, want, got, "%s, with %d injections", name, n)
		}
	}
}

func TestControlMeetsAThresholdOnRejoin(t *testing.T) {
	m, _ := Find(rejoin)
	for control, want := range map[bool]check.Verdict{true: check.Valid, false: check.Unknown} {
		o := Outcome{FaultFrom: new(0.0), FaultTo: new(5.0), Injections: []results.Injection{{Control: control}}}
		if got, why := (Threshold{Measure: m, Below: true, Limit: 1000}).Apply(o, 0); got != want {
			t.Errorf("control=%v: got %v (%s), want %v", control, got, why, want)
		}
	}
}

func TestOnlyRatesOfShortPhasesChangedIn10(t *testing.T) {
	m, _ := Find("throughput before")
	for from, want := range map[float64]bool{0.003: false, 2: true} {
		if got := m.UnchangedSince(9, Outcome{FaultFrom: &from, FaultTo: new(5.0), LoadEnd: 9}); got != want {
			t.Errorf("a fault at %v s: got unchanged=%v, want %v", from, got, want)
		}
	}
}

func TestCrashedNodeMissesAnyThresholdOnRejoin(t *testing.T) {
	m, _ := Find(rejoin)
	for crashed, want := range map[bool]check.Verdict{true: check.Invalid, false: check.Unknown} {
		o := Outcome{Rejoin: &results.Rejoin{Took: 100, Censored: true, Crashed: crashed}}
		if got, why := (Threshold{Measure: m, Below: true, Limit: 1000}).Apply(o, 0); got != want {
			t.Errorf("crashed=%v: got %v (%s), want %v", crashed, got, why, want)
		}
	}
}

package simulate

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/judge/validity"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/scorecard"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
	_ "github.com/reckon-bench/reckon/workloads/app"
	_ "github.com/reckon-bench/reckon/workloads/data/filetree"
	_ "github.com/reckon-bench/reckon/workloads/kube"
)

// simulated simulates the arguments, with flags as "name=value", and returns the record and its summary.
func simulated(t *testing.T, args string, seed int, flags ...string) (*history.History, summary.Info, results.Summary) {
	t.Helper()
	w := strings.Fields(args)
	given := plan.Flags{"seed": {strconv.Itoa(seed)}}
	for _, f := range flags {
		name, value, _ := strings.Cut(f, "=")
		given[name] = []string{value}
	}
	delete(given, leasesInWaves)
	p, err := plan.Simulated(plan.Args{System: w[0], Topology: w[1], Workload: w[2], Fault: w[3]}, given)
	require.NoError(t, err)
	for _, w := range p.Workloads {
		if load, ok := w.Value.(plan.VersionedLoad); ok && slices.Contains(flags, leasesInWaves) {
			load.UseLoadVersion(reckon.SteadyLeasesVersion - 1)
		}
	}
	s, err := sim.NewOn(p, sim.Machine{})
	require.NoError(t, err)
	defer s.Close()
	_ = s.RunPlan() // what it found is in the record
	file := results.PlanFile{Backend: results.Simulated}
	info := summary.InfoOfPlan(p, file, nil)
	info.FailedChecks = validity.Violated(p, &s.History)
	return &s.History, info, summary.Of(&s.History, info, s.Verdicts(t.Context()))
}

// leasesInWaves, among the flags of simulated, selects the load with which a case of the workload lease was found.
const leasesInWaves = "leases in waves"

// simulatedAnyLeader is simulated for a seed that needs --prefer-leader any and the former leases to reach its rare
// circumstances.
func simulatedAnyLeader(
	t *testing.T, args string, seed int, flags ...string,
) (*history.History, summary.Info, results.Summary) {
	t.Helper()
	return simulated(t, args, seed, append(flags, "prefer-leader=any", leasesInWaves)...)
}

// TestHeadline has runs of each kind in which another number than the right one is easily named.
func TestHeadline(t *testing.T) {
	for _, c := range testenv.Few(2, []struct {
		what, args string
		flags      []string
		want       []string // in the headline
	}{
		{"a short pause does not hide the leader's death", "etcd simple uniform timeline",
			[]string{"faults=leader at=5s for=8s; pause at=20s for=0.4s target=all", "failure-timeout=3s", "duration=30s"}, []string{"Longest outage 5.", " killed)"}},
		{"reads from a member's own state are no service", "etcd wan kubernetes leader",
			[]string{"wan-regions=sydney,sao-paulo,frankfurt", "duration=30s"}, []string{"Longest outage ", "(leader n"}},
		{"a fault that acts later does not own the outage", "etcd simple uniform timeline",
			[]string{"faults=leader at=5s for=10s; shape between=c1,n3 latency=1ms at=5.05s for=5s", "duration=30s"}, []string{"Longest outage ", " killed, amid other faults)"}},
		{"late is not down", "etcd simple uniform shape",
			[]string{"fault-between=clients,nodes", "fault-latency=1500ms", "op-timeout=10s", "failure-timeout=5s",
				"duration=30s"},
			[]string{"No outage"}},
		{"writes that are too rare to tell", "etcd simple uniform isolate", []string{"write-ratio=0.02", "duration=30s"},
			[]string{"Longest outage "}},
		{"a lossy link", "etcd wan uniform lossy", []string{"duration=30s", "seed=3"}, []string{"No outage"}},
		{"reads come back, and writes do not", "gossip simple uniform timeline",
			[]string{"faults=restart-all at=3s for=5s; kill-n kill-n=2 at=3s", "ack=majority", "duration=12s", "link-latency=1ms"},
			[]string{"Outage ≥9", "for writes"}},
		{"clients that wait for each other's locks", "etcd simple lock none", []string{"duration=30s"}, []string{"No outage"}},
	}) {
		t.Run(c.what, func(t *testing.T) {
			h, info, s := simulated(t, c.args, 1, c.flags...)
			say := s.Answer
			t.Log(say)
			for _, w := range c.want {
				if !strings.Contains(say, w) {
					t.Errorf("%q does not say %q", say, w)
				}
			}
			for _, w := range resultstest.Recount(h, info, s) {
				t.Error(w)
			}
			for i, r := range s.Unavailability.Recoveries { // the words and the number are one
				text := scorecard.RecoveryText(s, i)
				if r.Took != nil && r.Kind != results.RecoveredNoOutage {
					assert.Contains(t, text, human.Length(*r.Took), "injection %d", i+1)
				}
			}
		})
	}
}

// TestWasAnythingLost: every workload answers it.
func TestWasAnythingLost(t *testing.T) {
	for _, args := range testenv.Few(1, []string{
		"etcd simple uniform leader", "etcd simple mixed leader", "etcd simple watch leader", "etcd simple kubernetes leader", "etcd simple lease leader",
		"etcd simple lock leader", "etcd simple append leader", "etcd simple set leader", "etcd simple sessions leader", "gossip simple set isolate",
	}) {
		t.Run(args, func(t *testing.T) {
			t.Parallel()
			_, _, s := simulated(t, args, 1, "duration=15s")
			want := ". 0 of "
			assert.Contains(t, s.Answer, want)
			assert.Equal(t, strings.Contains(args, "sessions"), s.Findings.Lost.Partly)
		})
	}
	_, _, s := simulated(t, "gossip wan uniform isolate", 1, "duration=30s")
	const want = "blind overwrites: "
	if !strings.Contains(rowsOf(s), want) {
		t.Errorf("%s", s.Answer)
	}
}

// TestWhatWorkloadsAreRunFor: what was stale or late has a row, also where the store was never down.
func TestWhatWorkloadsAreRunFor(t *testing.T) {
	for _, c := range []struct{ args, duration, want string }{
		{"gossip simple set majority", "9s", "stale reads: 31 of 450, up to 2.95 s old"},
		{"etcd simple watch detach-follower", "30s", "watch delay: 4.91 s"},
	} {
		h, info, s := simulated(t, c.args, 1, "duration="+c.duration)
		if !strings.Contains(rowsOf(s), c.want) {
			t.Errorf("%s: %s", c.args, rowsOf(s))
		}
		for _, w := range resultstest.Recount(h, info, s) {
			t.Errorf("%s: %s", c.args, w)
		}
	}
}

// TestOperatorWouldStopToo: a rolling restart that stops at a member that does not serve spoils no run.
func TestOperatorWouldStopToo(t *testing.T) {
	_, _, s := simulatedAnyLeader(t, "etcd simple uniform churn", 6)
	const want = "fault 4 (rolling) was abandoned: wait for the other nodes before killing n3"
	assert.Equal(t, results.StatusValid, s.Verdict, "s.Reason %s, s.Answer %s", s.Reason, s.Answer)
	assert.Len(t, s.Findings.Stopped, 1, "s.Reason %s, s.Answer %s", s.Reason, s.Answer)
	assert.Contains(t, rowsOf(s), want, "s.Reason %s, s.Answer %s", s.Reason, s.Answer)
}

// TestRandomRestartThatCannotGoOn: neither does one among random faults, which then does nothing.
func TestRandomRestartThatCannotGoOn(t *testing.T) {
	h, _, s := simulatedAnyLeader(t, "etcd simple kubernetes,lease random", 28,
		"duration=21s", "link-latency=15ms", "number-clients=2", "rate=25")
	waited := slices.ContainsFunc(h.Events, func(e history.Event) bool {
		return strings.HasPrefix(e.Detail, "skipped: wait for the other nodes")
	})
	assert.True(t, waited, "a restart waited in vain: %s", s.Reason)
	assert.Equal(t, results.StatusValid, s.Verdict, "a restart waited in vain: %s", s.Reason)
}

// TestTwinsFloodNobody: both members with one identity answer every append, and yet the run ends.
func TestTwinsFloodNobody(t *testing.T) {
	_, _, s := simulatedAnyLeader(t, "etcd simple append twin-identity", 1001, "duration=12s")
	assert.LessOrEqual(t, s.Links.Packets, 50_000.0, "%v packets; %s: %s", s.Links.Packets, s.Verdict, s.Reason)
	assert.Equal(t, results.StatusInvalid, s.Verdict, "%v packets; %s: %s", s.Links.Packets, s.Verdict, s.Reason)
	if !slices.Contains(s.Findings.WarningKinds, results.WarnShortLoad) { // as the twin panics
		t.Error(s.Answer)
	}
}

// rowsOf returns the rows of the verbose scorecard, each as "label: value, detail".
func rowsOf(s results.Summary) string { return rowText(scorecard.Verbose(s)) }

func rowText(card scorecard.Card) string {
	var b strings.Builder
	for _, r := range card.Rows {
		b.WriteString(r.Label + ": " + r.Value + ", " + r.Detail + "\n")
	}
	return b.String()
}

var numberInText = regexp.MustCompile(`\d+([.,]\d+)*`)

// checkHeadline expects at most 40 words, and every number of the headline in a row of the scorecard. A count of up to
// three faults is the number of their rows.
func checkHeadline(t *testing.T, s results.Summary) {
	t.Helper()
	if n := len(strings.Fields(s.Answer)); n > 40 {
		t.Errorf("%d words: %s", n, s.Answer)
	}
	var inRows []string
	faults := 0
	for _, r := range scorecard.Of(s).Rows {
		inRows = append(inRows, numberInText.FindAllString(r.Value+" "+r.Detail, -1)...)
		if r.Label == "fault" || strings.HasPrefix(r.Label, "fault ") {
			faults++
		}
	}
	measured, _, _ := strings.Cut(s.Answer, " violated: ") // the rest quotes Summary.Reason
	if q := s.Latency.All; q != nil {                      // the table has the latency by phase
		measured = strings.Replace(measured, "p50 "+human.Length(q.P50)+", p99 "+human.Length(q.P99), "", 1)
	}
	for _, number := range numberInText.FindAllString(measured, -1) {
		if !slices.Contains(inRows, number) && number != strconv.Itoa(faults) {
			t.Errorf("%s is in no row: %s\n%s", number, s.Answer, rowsOf(s))
		}
	}
}

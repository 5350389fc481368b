package e2e_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// A faultRun is a run with a fault, and the effect that it must have on a real etcd.
type faultRun struct {
	args       string   // system and fault, with flags
	flags      []string // more of them, each with its value after it
	topology   string   // "": simple
	load       string   // the workload; "": uniform
	nodes      int      // 0: as the flags among the arguments say
	injections int      // how many there are, at least
	invalid    bool     // the verdict must be invalid
	want       []effect
}

// An effect is what must be observed of a fault; seen returns what was observed instead, "" where
// it was as wanted.
type effect struct {
	name string
	seen func(s results.Summary) (why string)
}

// The effects. None is about speed: a slow machine is no defect of etcd.
var (
	// unseats: another leader, or another term, after the injection.
	unseats = effect{"unseats the leader", func(s results.Summary) string {
		if s.Leaders.Changes == 0 {
			return "the leader stayed"
		}
		return ""
	}}
	// keeps: the leader at the time of the injection still led when it was healed.
	keeps = effect{"leaves the leader alone", func(s results.Summary) string {
		injectedAt, healed := window(s)
		for _, l := range s.Leaders.List {
			if l.At > injectedAt && l.At < healed {
				return fmt.Sprintf("%q led from %.2f s on, in term %d", l.Node, l.At, l.Term)
			}
		}
		return ""
	}}
	// unseatsAtTheHeal: the outage comes when the cut is over (Jensen, etcd-io/raft#86).
	unseatsAtTheHeal = effect{"unseats the leader at the heal", func(s results.Summary) string {
		_, healed := window(s)
		if len(s.Leaders.List) == 0 || s.Leaders.List[len(s.Leaders.List)-1].At < healed {
			return fmt.Sprintf("healed at %.2f s, and led: %v", healed, s.Leaders.List)
		}
		return ""
	}}
	// downUntilHealed: nothing was acknowledged in the second half of the injection, nor before it was
	// healed.
	downUntilHealed = effect{"is down until the heal", func(s results.Summary) string {
		injectedAt, healed := window(s)
		endedEarly := s.Unavailability.Gap[1] < healed && !s.Unavailability.Lasted // a slow heal may outlast the load
		if g := s.Unavailability.Gap; g[0] > (injectedAt+healed)/2 || endedEarly {
			return fmt.Sprintf("injected from %.2f to %.2f s, and nothing acknowledged only from %.2f to %.2f s", injectedAt, healed, g[0], g[1])
		}
		return ""
	}}
	// answers: something was acknowledged during the fault, long after it began: not all of
	// its second half was a gap.
	answers = effect{"answers again before the heal", func(s results.Summary) string {
		if downUntilHealed.seen(s) == "" {
			return fmt.Sprintf("nothing acknowledged from %.2f to %.2f s", s.Unavailability.Gap[0], s.Unavailability.Gap[1])
		}
		return ""
	}}
	// answersReads is answers for reads alone.
	answersReads = effect{"answers reads before the heal", func(s results.Summary) string {
		injectedAt, healed := window(s)
		if r := s.Outages.Reads; r == nil || r.At[0] <= (injectedAt+healed)/2 && r.At[1] >= healed {
			return fmt.Sprintf("injected from %.2f to %.2f s, and the longest gap of reads is %+v", injectedAt, healed, r)
		}
		return ""
	}}
	// reclaims: a compaction removed no more revisions than the load wrote. A defragmentation has a size.
	reclaims = effect{"says what it reclaimed", func(s results.Summary) string {
		for _, k := range s.Injections {
			r := k.Reclaimed
			if r == nil || (r.Bytes == nil && (*r.Revisions < 1 || *r.Revisions > int64(s.Latency.Writes.N))) {
				return fmt.Sprintf("%s reclaimed %+v, in a load of %d writes", k.Name, r, s.Latency.Writes.N)
			}
		}
		return ""
	}}
	// defragments: one member after the other, each to its end, and the findings have the longest.
	defragments = effect{"defragments members in turn", func(s results.Summary) string {
		all := s.Defragmentations
		right := len(all) > 1 && s.Findings.Defragmented != nil
		for i := 1; i < len(all); i++ {
			last := all[i-1]
			right = right && last.Failed == "" && last.Member != all[i].Member && last.At+last.Took/1e3 <= all[i].At
		}
		if !right {
			return fmt.Sprintf("%+v, the longest %v", all, s.Findings.Defragmented)
		}
		return ""
	}}
	// answersOthers: a region that was not cut off had answers again before the heal. All clients together may be
	// said to have had none: those who are cut off ask too, and the others go on to ask members there.
	answersOthers = effect{"answers another region again before the heal", func(s results.Summary) string {
		_, healed := window(s)
		for _, r := range s.Outages.Regions {
			if r.At[1] < healed {
				return ""
			}
		}
		return fmt.Sprintf("healed at %.2f s; %+v", healed, s.Outages.Regions)
	}}
	// watched: how late watch streams had their events is known, and the limit on it was kept.
	watched = effect{"tells how late watchers were", func(s results.Summary) string {
		if s.Watch == nil || s.Watch.Missing > 0 || len(s.Thresholds) != 1 || s.Thresholds[0].Verdict != check.Valid {
			return fmt.Sprintf("%+v, %v", s.Watch, s.Thresholds)
		}
		return ""
	}}
	// neverDown: nobody noticed it.
	neverDown = effect{"is never down", func(s results.Summary) string {
		if n := len(s.Unavailability.Outages); n > 0 {
			return fmt.Sprintf("%d outages, the first from %.2f s on", n, s.Unavailability.Outages[0].At[0])
		}
		return ""
	}}
	// writesHang: no write was acknowledged until the heal.
	writesHang = effect{"acknowledges no write until the heal", func(s results.Summary) string {
		injectedAt, healed := window(s)
		if w := s.Outages.Writes; w == nil || w.At[0] > (injectedAt+healed)/2 || w.At[1] < healed {
			return fmt.Sprintf("injected from %.2f to %.2f s, and the longest gap of writes is %+v",
				injectedAt, healed, w)
		}
		return ""
	}}
	// losesWithQuorum: acknowledged writes are gone that the survivor, or the snapshot, did not have.
	losesWithQuorum = effect{"loses what the survivor did not have", func(s results.Summary) string {
		if l := s.Findings.Lost; l == nil || l.N == 0 || l.Allowed != results.QuorumLost ||
			(s.Injections[0].Prepares && l.Newer != l.N) {
			return fmt.Sprintf("%+v", l)
		}
		return ""
	}}
	// inTurn: each injection began once the one before had ended.
	inTurn = effect{"affects one member after the other", func(s results.Summary) string {
		for i := 1; i < len(s.Injections); i++ {
			if begun, ended := s.Injections[i].Acted, s.Injections[i-1].Healed; begun == nil || ended == nil || *begun < *ended {
				return fmt.Sprintf("injection %d began at %s, and the one before ended at %s", i+1, moment(begun), moment(ended))
			}
		}
		return ""
	}}
	// down: clients had an outage.
	down = effect{"costs an outage", func(s results.Summary) string {
		if s.Findings.LongestOutage() == nil {
			return fmt.Sprintf("the longest gap was %+v", s.Findings.Gap)
		}
		return ""
	}}
	tellsWatchers = effect{"has every watch stream start again", func(s results.Summary) string {
		if w := s.Findings.Watchers; w == nil || w.Told == 0 || w.Told != w.Open {
			return fmt.Sprintf("%+v", w)
		}
		return ""
	}}
	deceivesWatchers = effect{"leaves watch streams unaware", func(s results.Summary) string {
		if w := s.Findings.Watchers; w == nil || w.Told > 0 || w.Unaware == 0 { // recount has what they missed
			return fmt.Sprintf("%+v", w)
		}
		return ""
	}}
	keepsSessions = effect{"ends no session", func(s results.Summary) string {
		if l := s.Findings.Leases; l == nil || l.N > 0 || l.Of == 0 {
			return fmt.Sprintf("%+v", l)
		}
		return ""
	}}
	endsSessions = effect{"ends sessions whose client lives", func(s results.Summary) string {
		if l := s.Findings.Leases; l == nil || l.N == 0 || l.Last <= 0 {
			return fmt.Sprintf("%+v", l)
		}
		return ""
	}}
	// neverBack: service did not come back before the load ended, so the time to recover is not
	// known.
	neverBack = effect{"is down until the load ends, censored", func(s results.Summary) string {
		u := s.Unavailability
		if i := len(u.TTR) - 1; i < 0 || u.TTR[i] != nil || !u.Censored[i] {
			return fmt.Sprintf("time to recover %v, censored %v", u.TTR, u.Censored)
		}
		return ""
	}}
)

// window is from the first injection to the last heal, in seconds since the start of the load.
func window(s results.Summary) (injectedAt, healed float64) {
	if s.FaultFrom == nil || s.FaultTo == nil {
		return 0, 0
	}
	return *s.FaultFrom, *s.FaultTo
}

// brief are the flags of a run that shows in six seconds what others take nine for.
var brief = []string{"--duration", "6s", "--fault-at", "1s", "--fault-for", "3s"}

// sessions are the flags of a run in which a follower fails for longer than the sessions that it keeps alive last.
var sessions = strings.Fields("--balance sticky --leader n2 --duration 11s --fault-at 2s --fault-for 7s")

// olderEtcd is the version to which a cluster is downgraded.
const olderEtcd = "v3.6.16"

var faultRuns = []faultRun{
	// Several mechanisms in one run each, one after the other; the faults also have runs of their own below.
	{args: `etcd --duration 14s --faults [{"fault":"slow-disk","at":1,"for":2},{"fault":"flaky-link","at":3.5,"for":2},{"fault":"refuse","at":6,"for":2},{"fault":"isolate-follower","at":8.5,"for":2,"with":{"cut":"reset"}},{"fault":"starve","at":11,"for":2}]`,
		nodes: 3, injections: 5, want: []effect{answers}},
	{args: `etcd --duration 16s --faults [{"fault":"pause","at":1,"for":2.5},{"fault":"partial-partition","at":5,"for":2},{"fault":"isolate","at":8,"for":2.5,"with":{"cut":"link-down"}},{"fault":"power-cut","at":12,"for":2.5,"with":{"power-off":"1s"}}]`,
		nodes: 3, injections: 4, want: []effect{unseats, answers}},
	{args: `etcd --auth --tls all --duration 18s --faults [{"fault":"replace-member","at":6,"for":3},{"fault":"expire-certificate","at":11,"for":5},{"fault":"reset","at":12}]`,
		nodes: 3, injections: 3, want: []effect{unseats, answers}},
	{args: "etcd none", nodes: 3},
	{args: "etcd leader", flags: brief, nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd leader", flags: []string{"--threshold", "watch p99 < 60s"}, load: "watch", nodes: 3, injections: 1, want: []effect{unseats, answers, watched}},
	{args: "etcd leader-only", nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd pause", flags: brief, nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd kill-n", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd kill-n --kill-n 2", nodes: 3, injections: 1, want: []effect{neverBack}},
	{args: "etcd restart-all", nodes: 3, injections: 1, want: []effect{unseats, downUntilHealed}},
	{args: "etcd power-cut --power-off 2s", nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd power-cut --fault-target all --fault-at 1s --fault-for 7s --power-cuts 2 --power-off 500ms", nodes: 3, injections: 2, want: []effect{unseats, answers}},
	{args: "etcd starve", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd slow-disk", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd stalled-disk", nodes: 3, injections: 1},
	{args: "etcd failing-disk", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd full-disk", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd bit-rot", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd bad-sector", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd torn-write --fault-for 3s", nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd lost-flush", nodes: 3, injections: 2, invalid: true},
	{args: "etcd rolling --duration 12s --fault-at 1s --fault-for 6s", nodes: 3, injections: 3, want: []effect{unseats}},
	{args: "etcd rolling --duration 12s --fault-at 1s --fault-for 3s --signal term --order followers-first --move-leader", nodes: 3, injections: 3, want: []effect{unseats, answers}},
	{args: "etcd leader --signal term", nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd cut --fault-between leader,others", nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd cut --leader n1 --fault-from n1,n2 --fault-to n3,n4,n5 --fault-both-ways", nodes: 5, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd cut --fault-from leader,follower --fault-to others --fault-both-ways --number-nodes 5", injections: 1, want: []effect{unseats, answers}},
	{args: "etcd shape --fault-between nodes --fault-mtu 1400", nodes: 3, injections: 1, want: []effect{keeps, neverDown}},
	{args: "etcd shape --fault-between nodes --fault-mtu 1400 --payload-size 3000", nodes: 3, injections: 1, want: []effect{writesHang}},
	{args: `etcd --leader n1 --duration 24s --faults [{"fault":"cut","at":1,"for":5,"with":{"between":"n3,nodes"}},{"fault":"lose-quorum","target":"n3","at":3,"for":4}]`,
		nodes: 3, injections: 4, want: []effect{losesWithQuorum}},
	{args: "etcd restore-snapshot --duration 12s", nodes: 3, injections: 2, want: []effect{downUntilHealed, losesWithQuorum}},
	{args: "etcd restore-snapshot --fault-for 1s", load: "watch", nodes: 3, injections: 2, want: []effect{deceivesWatchers}},
	{args: "etcd restore-snapshot --bump-revision 1000000000 --mark-compacted --fault-for 1s", load: "watch",
		nodes: 3, injections: 2, want: []effect{losesWithQuorum, tellsWatchers}},
	{args: "etcd none --defrag-every 2s", nodes: 3, want: []effect{defragments}},
	{args: "etcd defrag --order followers-first --duration 12s --fault-at 1s --fault-for 3s", nodes: 3, injections: 3, want: []effect{inTurn, answers, reclaims}},
	{args: "etcd backup --tls all --auth --fault-at 1s --fault-every 3s", nodes: 3, injections: 3, want: []effect{keeps, answers}},
	{args: "etcd reconfigure --to-setting election-timeout=1000 --to-setting heartbeat-interval=100 --to-setting max-txn-ops=200 --duration 12s --fault-at 1s --fault-for 6s",
		nodes: 3, injections: 3, want: []effect{inTurn, answers}},
	{args: "etcd rotate-ca --tls all --duration 27s --fault-at 1s --fault-for 14s",
		nodes: 3, injections: 7, want: []effect{inTurn, answers}},
	{args: "etcd rotate-ca --tls all --rotation at-once --duration 15s --fault-at 1s --fault-for 8s",
		nodes: 3, injections: 4, want: []effect{down}},
	// A sticky client begins with n1.
	{args: "etcd leader --fault-target n1 --lease-ttl 6s", flags: sessions, load: "uniform,lease",
		nodes: 3, injections: 1, want: []effect{keepsSessions}},
	{args: "etcd pause --fault-target n1 --lease-ttl 3s", flags: sessions, load: "uniform,lease",
		nodes: 3, injections: 1, want: []effect{endsSessions}},
	{args: "etcd cut --fault-between n1,nodes --lease-ttl 3s", flags: sessions, load: "uniform,lease",
		nodes: 3, injections: 1, want: []effect{endsSessions}},
	{args: "etcd shape --fault-between leader,follower --fault-latency 50ms", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd shape --wan-regions a,b,b --link-rate 20mbit --fault-between a,b --fault-rate 5mbit", topology: "wan",
		nodes: 3, injections: 1, want: []effect{keeps, answers}},
	{args: "etcd move-leader", nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd partial-partition", flags: brief, nodes: 3, injections: 1, want: []effect{keeps, answers}},
	{args: "etcd partial-partition --cut reset", nodes: 5, injections: 1, want: []effect{answers}},
	{args: "etcd-no-pre-vote partial-partition", nodes: 3, injections: 1, want: []effect{keeps, unseatsAtTheHeal, answers}},
	{args: "etcd intermittent-partial --mtbf 500ms", nodes: 3, injections: 3, want: []effect{answers}},
	{args: "etcd intermittent-full --mtbf 500ms --cut reset", nodes: 3, injections: 3, want: []effect{answers}},
	{args: "etcd intermittent-full --mtbf 500ms --cut link-down", nodes: 3, injections: 3, want: []effect{answers}},
	{args: "etcd isolate", nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd isolate --cut link-down", flags: brief, nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd isolate-follower --cut reset", flags: brief, nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd lose-region", topology: "wan", nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd cut-region", topology: "wan", nodes: 3, injections: 1, want: []effect{unseats, answersOthers}},
	{args: "etcd one-way", nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd one-way-in", nodes: 3, injections: 1, want: []effect{unseats, answers}},
	{args: "etcd majority", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd ring", nodes: 5, injections: 1, want: []effect{answers}},
	{args: "etcd bridge", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd quorum-loss", nodes: 5, injections: 1, want: []effect{unseats}},
	{args: "etcd constrained", nodes: 5, injections: 2, want: []effect{unseats, downUntilHealed}},
	{args: "etcd chained", nodes: 3, injections: 1, want: []effect{keeps, answers}},
	{args: "etcd no-quorum-leader", nodes: 5, injections: 1, want: []effect{unseats}},
	{args: "etcd flaky-link", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd slow-link", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd lossy", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd detach-follower", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd replace-member --auth --duration 14s --fault-at 6s --fault-for 3s", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd add-learner --duration 14s --fault-at 6s --fault-for 3s", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd restore-empty", nodes: 3, injections: 1, invalid: true},
	// Puts are refused, and they are about half of this load. So chance decides whether all operations have an outage.
	{args: "etcd quota", nodes: 3, injections: 1, want: []effect{answersReads}},
	{args: "etcd compact", nodes: 3, injections: 1, want: []effect{answers, reclaims}},
	{args: "etcd unread-log --etcd-flag log-level=debug", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd refuse", flags: brief, nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd reset", nodes: 3, injections: 1, want: []effect{answers}},
	{args: "etcd expire-certificate --tls all --expired both", nodes: 3, injections: 1, want: []effect{keeps, answers}},
	{args: `etcd --tls all --faults [{"fault":"expire-certificate","at":2,"for":6},{"fault":"reset","at":3}]`, nodes: 3, injections: 2, want: []effect{unseats, answers}},
	{args: "etcd upgrade --to-version /proc/self/exe --duration 18s --fault-at 1s --fault-for 12s", nodes: 3, injections: 3, want: []effect{unseats, answers}},
	{args: "etcd downgrade --to-version " + olderEtcd + " --duration 30s --fault-at 16s --fault-for 9s", nodes: 3, injections: 4, want: []effect{unseats, answers}},
	{args: "etcd churn --churn-slot 2s --fault-at 1s --fault-for 6s", nodes: 3, injections: 3},
	{args: "etcd leader,shape --fault-between nodes --fault-loss 1", nodes: 3, injections: 2, want: []effect{unseats, answers}},
	{args: `etcd --faults [{"fault":"leader","target":"follower","at":2,"for":3},{"fault":"pause","at":3,"for":3}]`, nodes: 5, injections: 2, want: []effect{unseats}},
}

// TestFaults injects faults into a real etcd, and wants the run to be valid, every injection and its
// heal to be observed, and its effect.
func TestFaults(t *testing.T) {
	needHosts(t)
	buildOlderEtcd(t) // before the parallel tests begin, because the compiler would starve their clusters
	t.Parallel()
	for _, b := range append(slices.Clone(faultRuns), otherFaultRuns(t)...) {
		t.Run(strings.ReplaceAll(b.args, " ", "_"), func(t *testing.T) {
			t.Parallel()
			runFault(t, b)
		})
	}
}

// buildOlderEtcd puts olderEtcd into the cache, where a run finds it.
func buildOlderEtcd(t *testing.T) {
	args := plan.Args{System: "etcd@" + olderEtcd, Topology: "simple", Workload: "uniform", Fault: "none"}
	p, err := plan.New(args, nil)
	require.NoError(t, err)
	require.NoError(t, p.Prepare(t.Context(), t.Output()))
}

// runFault runs the fault and judges the result.
func runFault(t *testing.T, b faultRun) {
	s := runWithFault(t, b)
	t.Logf("leader changes %d, nothing acknowledged from %.2f to %.2f s at the longest, settled after %s", s.Leaders.Changes, s.Unavailability.Gap[0], s.Unavailability.Gap[1], moment(s.Settle))
	want := results.StatusValid
	if b.invalid {
		want = results.StatusInvalid
	}
	if s.Verdict != want {
		t.Fatalf("%s, want %s: %s %v %v", s.Verdict, want, s.Reason, s.Inconclusive, s.Checks)
	}
	if u := s.Unsettled; b.args == "etcd restore-empty" {
		if assert.NotNil(t, u, "want one node that never returns, and the others read") {
			if assert.NotNil(t, s.Rejoin, "want one node that never returns, and the others read") {
				assert.True(t, s.Rejoin.Censored, "want one node that never returns, and the others read")
				assert.Equal(t, []string{s.Rejoin.Node}, u.NotChecked,
					"want one node that never returns, and the others read")
			}
		}
	}
	assert.GreaterOrEqual(t, len(s.Injections), b.injections)
	assert.False(t, b.injections == 0 && len(s.Injections) > 0,
		"%d injections, want %d", len(s.Injections), b.injections)
	for _, k := range s.Injections {
		t.Logf("%s, %s to %s: %v", k.Detail, moment(k.InEffect), moment(k.Healed), k.Seen)
		assert.NotNil(t, k.InEffect, "%s: the injection or its heal was not observed: %s", k.Name, k.Missed)
		assert.NotNil(t, k.Healed, "%s: the injection or its heal was not observed: %s", k.Name, k.Missed)
		assert.True(t, k.Verified, "%s: the injection or its heal was not observed: %s", k.Name, k.Missed)
	}
	checkProcedureTime(t, s)
	for _, e := range b.want {
		if why := e.seen(s); why != "" {
			t.Errorf("%s: want that it %s; %s", b.args, e.name, why)
		}
	}
}

// moment returns a time since the start of the load.
func moment(s *float64) string {
	if s == nil {
		return "never"
	}
	return fmt.Sprintf("%.2f s", *s)
}

// runWithFault returns the summary of the run. Its election timeout is so short that two
// elections, should the votes of the first be split, end within the injection, and so long that a load
// generator which lags by 50 ms is no defect.
func runWithFault(t *testing.T, b faultRun) (s results.Summary) {
	return recordedBy(t, func(slow int) []string {
		command := b.command()
		for i, w := range command { // as long in election timeouts on any machine
			if d, err := time.ParseDuration(w); err == nil {
				if slow > 1 && command[i-1] == "--link-latency" { // the bound on lag follows it
					d = 12 * time.Millisecond
				}
				command[i] = (time.Duration(slow) * d).String()
			}
		}
		return append(command, "--result-location")
	})
}

// command returns the arguments and flags of the run.
func (r faultRun) command() []string {
	args := append(strings.Fields(r.args), r.flags...)
	command := []string{args[0], cmp.Or(r.topology, "simple"), cmp.Or(r.load, "uniform")}
	for _, f := range []string{"number-nodes 3", "duration 9s", "failure-timeout 500ms", "op-timeout 1s", "link-latency 2ms", "rate 40"} {
		name, value, _ := strings.Cut(f, " ")
		if name == "number-nodes" && r.nodes != 0 {
			value = fmt.Sprint(r.nodes)
		}
		if name == "rate" && r.load == "app" { // its load is fixed
			continue
		}
		if !slices.Contains(args, "--"+name) { // a trial may have its own
			args = append(args, "--"+name, value)
		}
	}
	return append(command, args[1:]...)
}

// recorded returns the summary of what the command runs; the directory is appended to the command.
func recorded(t *testing.T, command []string) results.Summary {
	return recordedBy(t, func(int) []string { return command })
}

// recordedBy is recorded for a command that follows how slow the machine is.
func recordedBy(t *testing.T, commandOn func(slow int) []string) results.Summary {
	return recordedIn(t, filepath.Join(t.TempDir(), "run"), commandOn)
}

// recordedIn is recordedBy with the run's directory.
func recordedIn(t *testing.T, dir string, commandOn func(slow int) []string) (s results.Summary) {
	slow := slowness(t)
	resultstest.Real(t.Logf, dir, func() int {
		command := commandOn(slow)
		timeout := 500 * float64(slow) // ms; the election timeout of runWithFault
		slow = max(slow, slowMachine)
		var out, progress bytes.Buffer
		run := exec.Command(commandLink(t), append(command, dir)...)
		run.Stdout = &out
		run.Stderr = &progress
		err := run.Run()
		text, rerr := os.ReadFile(filepath.Join(dir, "summary.json"))
		if rerr != nil {
			needRoot(t, run, progress.String())
			t.Fatalf("%v: %v, %v\n%s%s", command, err, rerr, progress.String(), out.String())
		}
		s = results.Summary{}
		require.NoError(t, json.Unmarshal(text, &s))
		recount(t, dir, s, out.String()) // which must be right whatever the machine did
		// So slow a machine shows nothing of a fault's effect.
		if before := s.Latency.Before; before != nil && before.P90 > timeout {
			return results.StatusInconclusive.Exit()
		}
		return run.ProcessState.ExitCode()
	})
	if s.Verdict != results.StatusInconclusive {
		servedAsRecorded(t, dir, s)
	}
	return s
}

// needRoot skips the test where an ordinary user may not make the run that was refused: its plan is right, and
// the machine cannot carry it out.
func needRoot(t *testing.T, refused *exec.Cmd, why string) {
	t.Helper()
	if os.Geteuid() != 0 && refused.ProcessState.ExitCode() == cli.UsageStatus {
		if err := exec.Command(refused.Path, append([]string{"plan"}, refused.Args[1:]...)...).Run(); err == nil {
			testenv.Skip(t, strings.TrimSpace(why))
		}
	}
}

// recount works the numbers of the recorded run out again in another way: those of summary.json, of
// what the terminal showed, of the page, and of the run's row in a matrix.
func recount(t *testing.T, dir string, s results.Summary, terminal string) {
	d, err := results.Open(dir)
	require.NoError(t, err)
	h, info, err := summary.Read(d)
	require.NoError(t, err)
	page, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	wrong := append(resultstest.Recount(h, info, s), resultstest.Flushes(h, info, string(page))...)
	for _, w := range wrong {
		t.Errorf("recounted: %s", w)
	}
	t.Log(s.Answer)
}

// otherFaultRuns returns one for every fault that neither the table above nor TestFaultsOnWorkers
// has: the fault alone on three nodes, or its own trial where it states one.
func otherFaultRuns(t *testing.T) (all []faultRun) {
	for _, w := range reckon.RealFaults() {
		tried := slices.ContainsFunc(faultRuns, func(b faultRun) bool {
			return slices.Contains(strings.FieldsFunc(b.args, func(r rune) bool { return strings.ContainsRune(" ,\"", r) }), w.Name)
		})
		tried = tried || slices.Contains(workerFaults, w.Name)
		if !tried && w.Flags().Lookup("faults") == nil { // which has a flag of its own, --faults
			all = append(all, faultRunOf(w))
		}
	}
	return all
}

// faultRunOf returns the run of a fault without an entry in the table: it is injected at least once,
// every injection and heal is observed, and the run is valid.
func faultRunOf(w reckon.Word[reckon.Fault]) faultRun {
	b := faultRun{args: "etcd " + w.Name, injections: 1}
	if f, ok := w.New(pflag.NewFlagSet(w.Name, pflag.ContinueOnError)).(reckon.Trialer); ok {
		trial := f.Trial()
		b.topology = trial.Topology
		b.load = trial.Workload
		b.invalid = trial.Invalid
		for _, name := range slices.Sorted(maps.Keys(trial.Flags)) {
			for _, v := range trial.Flags[name] {
				b.flags = append(b.flags, "--"+name, v)
			}
		}
	}
	return b
}

// Every fault can be run though no test names it: alone on three nodes, or by the trial that
// it states.
func TestEveryFaultCanBeTried(t *testing.T) {
	t.Parallel()
	for _, w := range reckon.RealFaults() {
		command := faultRunOf(w).command()
		given := plan.Flags{}
		for i := 4; i < len(command); i += 2 {
			name := strings.TrimPrefix(command[i], "--")
			given[name] = append(given[name], command[i+1])
		}
		p, err := plan.New(plan.Args{System: command[0], Topology: command[1], Workload: command[2], Fault: command[3]}, given)
		if err != nil {
			t.Errorf("%s: %v; a fault that three nodes under uniform do not suit needs a Trial", w.Name, err)
		} else if len(p.Injections) == 0 && w.Name != "none" {
			t.Errorf("%s injects nothing in %v", w.Name, command)
		}
	}
}

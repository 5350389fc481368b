package validity

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A workerRun is a run whose passes take a second each, and alternate between generate and verify.
type workerRun struct{ *testRun }

func newWorkerRun() workerRun {
	x := workerRun{newRun()}
	x.use(treeWorkers{})
	return x
}

// inject adds a fault whose effect on the subject is recorded a little after its planned start.
func (r workerRun) inject(fault, subject string, from, to float64) {
	n := len(r.Injections)
	r.Injections = append(r.Injections, plan.Injection{Fault: fault})
	r.add(from+0.01, history.NewVerified(n, history.EndInjected, subject, ""))
	r.add(from+0.01, history.NewInjected(history.Injection{Number: n, PlannedFrom: sec(from - 10)}))
	r.add(to+0.01, history.NewVerified(n, history.EndHealed, subject, ""))
}

// nextCall returns when the next pass is called. The first is called when the load begins.
func (r workerRun) nextCall() float64 { return float64(10 + len(r.Passes)) }

// The parts of a worker that did not succeed.
var (
	lostLease  = history.PassNode{State: "lost"}
	noResult   = history.PassNode{State: "not completed"}
	writeError = history.PassNode{State: "failed", Worked: 1, Error: "write file0: input/output error"}
	refused    = history.PassNode{State: "failed", Error: "this node has had the command before"}
	findsFile  = history.PassNode{
		State: "failed", Worked: 1, Corrupted: 1, Damage: []history.Damage{{Path: "file0"}},
	}
	succeeds = history.PassNode{State: "success", Worked: 1, Files: 10, Dirs: 2, Bytes: 100}
)

// addPass adds the next pass, with the parts of c1 and c2.
func (r workerRun) addPass(parts ...history.PassNode) {
	i := len(r.Passes)
	call := r.nextCall()
	p := history.Pass{
		ID: fmt.Sprint(i), Command: []string{"generate", "verify"}[i%2], Number: int32(i/2 + 1), Stage: "load",
		Call: sec(call), Return: sec(call + 1), Outcome: history.OK,
	}
	if call >= 32 {
		p.Stage = "final"
	}
	for k, n := range parts {
		n.Node = r.Setting.Clients[k]
		p.Starting = append(p.Starting, n.Node)
		r.add(call, history.NewWorked(n.Node, history.Started, p.ID))
		if n.State == "success" || n.State == "failed" {
			n.Completed = sec(call + 0.5)
			p.Completed = append(p.Completed, n.Node)
			r.add(call+0.5, history.NewWorked(n.Node, history.Finished, p.ID))
		}
		if n.State == "success" {
			p.Successful = append(p.Successful, n.Node)
		} else {
			p.Outcome = history.Failed
			p.Failing = append(p.Failing, n.Node)
		}
		p.Nodes = append(p.Nodes, n)
	}
	r.Passes = append(r.Passes, p)
}

func TestFailedPassesHaveACause(t *testing.T) {
	type (
		parts = []history.PassNode
		fault struct {
			name, subject string
			from, to      float64
		}
	)
	const (
		unexplained = "worker c2 failed generate 2: write file0: input/output error;"
		missed      = "worker c2 passed verify 1, although corrupt-data had damaged its tree"
	)
	fails := parts{succeeds, succeeds, writeError, refused, writeError} // first from 12 to 13 s
	damage := fault{"corrupt-data", "c2", 11, 11}                       // after the first generate
	for name, tc := range map[string]struct {
		faults []fault
		ofC2   parts
		want   string
	}{
		"errors without a fault":   {nil, fails, unexplained},
		"under a fault on a node":  {[]fault{{"full-disk", "n1", 11, 20}}, fails, unexplained},
		"under a partition":        {[]fault{{"isolate", "links", 11, 20}}, fails, unexplained},
		"under one on c1":          {[]fault{{"full-disk", "c1", 11, 20}}, fails, unexplained},
		"before its own":           {[]fault{{"full-disk", "c2", 13.5, 20}}, fails, unexplained},
		"under its own":            {[]fault{{"full-disk", "c2", 11, 20}}, fails, ""},
		"before that is recorded":  {[]fault{{"full-disk", "c2", 12.999, 20}}, fails, ""},
		"after its own":            {[]fault{{"failing-disk", "c2", 10, 11}}, fails, ""},
		"an error of the protocol": {nil, parts{refused}, ""},
		"a lost lease":             {nil, parts{lostLease}, ""},
		"damage before a generate": {nil, parts{findsFile}, ""},
		"damage that is missed":    {[]fault{damage}, parts{succeeds, succeeds}, missed},
		"damage that is found":     {[]fault{damage}, parts{succeeds, findsFile, succeeds, succeeds}, ""},
		"damage without a verify":  {[]fault{damage}, parts{succeeds}, ""},
		"damage and a lost verify": {[]fault{damage}, parts{succeeds, lostLease, succeeds, succeeds}, ""},
		"damage and a power cut":   {[]fault{damage, {"power-cut", "c2", 11.1, 11.2}}, parts{succeeds, succeeds}, ""},
		"damage after a power cut": {[]fault{{"power-cut", "c2", 10, 10.1}, damage}, parts{succeeds, succeeds}, missed},
		"a kill damages no tree":   {[]fault{{"kill-worker", "c2", 11, 11}}, parts{succeeds, succeeds}, ""},
		"damage of another worker": {[]fault{{"corrupt-data", "c1", 11, 11}}, parts{succeeds, findsFile}, "c1 passed"},
	} {
		x := newWorkerRun()
		for _, f := range tc.faults {
			x.inject(f.name, f.subject, f.from, f.to)
		}
		for _, part := range tc.ofC2 {
			x.addPass(succeeds, part)
		}
		x.expectCheck(t, name, (*validator).checkPasses, tc.want)
	}
}

// newOnceRun returns a run whose trees are generated before the load. The parts are those of c2 in its verify passes.
func newOnceRun(parts ...history.PassNode) workerRun {
	x := newWorkerRun()
	x.Setting.GeneratesOnce = true
	x.addPass(succeeds, succeeds)
	x.Passes[0].Stage = history.Preload.String()
	for _, part := range parts {
		x.addPass(succeeds, part)
		last := &x.Passes[len(x.Passes)-1]
		last.Command = "verify"
		last.Number = 1
	}
	return x
}

func TestTreesThatAreGeneratedOnce(t *testing.T) {
	valid := func() *testRun { return newOnceRun(succeeds, succeeds).testRun }
	expectEdits(t, (*validator).checkPasses, valid, []editCase{
		{"the plan alternates", func(x *testRun) { x.Setting.GeneratesOnce = false }, `generate of stage "preload"`},
		{"generated in the load", func(x *testRun) { x.Passes[0].Stage = "load" }, `generate of stage "load"`},
		{"generated again", func(x *testRun) {
			x.Passes[2].Command = "generate"
			x.Passes[2].Number = 2
		}, `generate of stage "load"`},
	})
	for want, last := range map[string]history.PassNode{"": findsFile, "c2 passed verify 1, although": succeeds} {
		x := newOnceRun(succeeds, lostLease, lostLease, lostLease, last)
		x.inject("corrupt-data", "c2", 12, 12)
		x.expectCheck(t, "damage several passes earlier", (*validator).checkPasses, want)
	}
}

// The worker had no time to report the end of its last part, which is no second defect.
func TestWorkerThatEndsByItselfIsNamed(t *testing.T) {
	x := newWorkerRun()
	x.addPass(succeeds, succeeds)
	x.Events[len(x.Events)-1] = eventAt(10.6, history.NewWorkerExited("c2", "signal: killed; see logs/kibishii-c2.log"))
	x.expectCheck(t, "passes", (*validator).checkPasses, "worker c2 ended by itself: signal: killed; see logs/")
	x.expectCheck(t, "places", (*validator).checkPlaces, "")
}

// randomWorkerRun returns a run with up to four faults during the load, and with passes that they explain. odd, if it
// has a state, is the part of c2 in the first pass, which precedes every fault.
func randomWorkerRun(seed uint64, odd history.PassNode) workerRun {
	rng := rand.New(rand.NewPCG(seed, 0))
	x := newWorkerRun()
	effects := map[string][]history.PassNode{
		"isolate": {lostLease}, "pause": {lostLease, noResult}, "kill-worker": {lostLease, noResult},
		"full-disk": {writeError}, "slow-disk": {noResult},
	}
	parts := map[[2]int]history.PassNode{} // by pass and worker
	for range rng.IntN(5) {
		fault := []string{"isolate", "pause", "kill-worker", "full-disk", "slow-disk"}[rng.IntN(5)]
		worker := rng.IntN(2)
		from := 11.5 + 15*rng.Float64()
		to := min(from+8*rng.Float64(), 29)
		subject := x.Setting.Clients[worker]
		if fault == "isolate" {
			subject = "links"
		}
		x.inject(fault, subject, from, to)
		for i := int(from) - 10; i <= int(to)-10; i++ {
			if rng.IntN(3) > 0 && (fault != "full-disk" || i%2 == 0) {
				parts[[2]int{i, worker}] = effects[fault][rng.IntN(len(effects[fault]))]
			}
		}
	}
	if odd.State != "" {
		parts[[2]int{0, 1}] = odd
	}
	for i := range 24 {
		all := []history.PassNode{succeeds, succeeds}
		for worker := range all {
			if part, ok := parts[[2]int{i, worker}]; ok {
				all[worker] = part
			} else if _, isBehind := parts[[2]int{i - 1, worker}]; isBehind && i%2 == 1 {
				all[worker] = history.PassNode{State: "failed", Worked: 1, Error: "it is behind"}
			}
		}
		x.addPass(all...)
	}
	return x
}

func TestPassesUnderRandomFaultsRaiseNoAlarm(t *testing.T) {
	for seed := range uint64(200) {
		for _, tc := range []struct {
			odd  history.PassNode
			want string // part of the only alarm
		}{{}, {writeError, "worker c2 failed"}, {noResult, "worker c2 kept its lease"}} {
			x := randomWorkerRun(seed, tc.odd)
			r := x.validator()
			r.checkPasses()
			var alarms []string
			for _, d := range r.violations {
				alarms = append(alarms, d.Why)
			}
			if c := check.Passes(&x.History); c.Verdict != check.Valid {
				alarms = append(alarms, c.Detail)
			}
			others := slices.DeleteFunc(slices.Clone(alarms), func(a string) bool {
				return tc.want != "" && strings.Contains(a, tc.want)
			})
			require.Empty(t, others, "seed %d", seed)
			require.False(t, tc.want != "" && len(alarms) != 1, "seed %d, %q", seed, alarms)
		}
	}
}

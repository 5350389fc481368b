package sim

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/scenario"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// Scenario returns what the simulation did, as a scenario of its own: its cluster and links, the
// operations of its clients, and the fault hooks that its faults came down to. So a failing run can be
// reduced, whatever arguments it had. Operations beyond reads, writes and deletions of single keys are an error.
func (s *Simulation) Scenario() (scenario.Scenario, error) {
	out := scenario.Scenario{
		About: fmt.Sprintf("What reckon simulate %s did.", s.plan.Args), Seed: s.Seed,
		Finds:   s.violatedName(),
		Cluster: scenario.Cluster{Members: len(s.Nodes), Clients: len(s.plan.Setting.Clients), ElectionTimeout: s.ElectionTimeout, Boot: s.Boot},
		Links:   s.linkSpecs(),
	}
	out.Cluster.StartFirst = s.plan.FirstLeader
	if o, ok := etcdmodel.OptionsOf(s.System()); ok {
		out.Cluster.PreVote = o.PreVote
		out.Cluster.Defect = o.Defect
		out.Cluster.Segment = o.Log.SegmentSize
		if o.SnapshotCount != etcdmodel.SnapshotCount || o.CatchUp != etcdmodel.CatchUp {
			out.Cluster.SnapshotEvery = o.SnapshotCount
			out.Cluster.SnapshotKeep = o.CatchUp
		}
	} else if lies, ok := world.MemoryLies(s.System()); ok {
		out.Cluster.System = "memory"
		out.Cluster.Lies = lies
	} else {
		out.Cluster.System = s.plan.Args.System
		out.Cluster.Options = world.StoreOptions(s.plan.Args.System, s.plan.Flags)
	}
	if s.OpTimeout != time.Second {
		out.Cluster.OpTimeout = s.OpTimeout
	}
	start, loaded := s.History.PhaseStart("preload")
	if !loaded {
		return out, errors.New("the run ended before anything was written, so there is nothing to reduce")
	}
	for _, o := range s.History.Each() {
		op := *o
		if op.Stage != history.Load && op.Stage != history.Preload {
			continue
		}
		if op.Txn != nil || op.Verb != history.Data || op.Lock != "" || strings.ContainsAny(op.Key, " =") {
			return out, fmt.Errorf("%s: a scenario has reads, writes and deletions of single keys, and no other operations", op.What())
		}
		op.Due -= start
		if !s.plan.Setting.Eventual {
			op.Via = "" // whichever member answers, the answer is the same
		}
		out.Operations = append(out.Operations, scenario.OperationOf(op))
		out.Lasts = max(out.Lasts, op.Due+1)
	}
	cut := time.Duration(math.MaxInt64) // when a violation ended the load, and with it all faults
	if f, ok := errors.AsType[*world.Failure](s.Loop.Failure()); ok {
		cut = f.At
	}
	for _, c := range s.Calls() {
		e := scenario.Entry{At: c.From - start, Do: c.Do}
		if c.To > 0 && c.To < cut {
			e.For = max(c.To-c.From, 1)
		}
		out.Timeline = append(out.Timeline, e)
		out.Lasts = max(out.Lasts, e.At+e.For+1)
	}
	if cut < math.MaxInt64 { // what was under way gets the time to end
		out.Lasts += s.OpTimeout
	}
	out.Lasts = out.Lasts.Round(time.Millisecond) + time.Millisecond
	return out, out.Validate()
}

// violatedName returns the invariant or the check that the run violates, "" where there is none.
func (s *Simulation) violatedName() string {
	if f, ok := errors.AsType[*world.Failure](s.Loop.Failure()); ok {
		return f.Name
	}
	for _, r := range s.Verdicts(context.Background()) {
		if r.Verdict == check.Invalid && !r.NotGuaranteed {
			return r.Name
		}
	}
	return ""
}

// linkSpecs returns the baseline of the links between members and clients.
func (s *Simulation) linkSpecs() (l scenario.Links) {
	l.Paths = map[link.Path]string{}
	same := true
	for p, shape := range s.plan.Links {
		if s.Network.Number(p.From) < 0 || s.Network.Number(p.To) < 0 || p.From == world.ReaderHost || p.To == world.ReaderHost || p.From == p.To {
			continue
		}
		spec := shape.Spec()
		same = same && (len(l.Paths) == 0 || spec == l.All)
		l.All = spec
		l.Paths[p] = spec
	}
	if same {
		l.Paths = nil
	} else {
		l.All = ""
	}
	return l
}

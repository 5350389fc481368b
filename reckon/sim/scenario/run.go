package scenario

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// Bounds of the phases around the load.
const (
	readyBound  = 30 * time.Second
	settleBound = 30 * time.Second // and twenty election timeouts
)

// Names of failures that are neither invariants nor checks of the history.
const (
	liveness = "liveness"
	// wanted: a condition of the timeline did not hold, or never came about.
	wanted = "wanted"
)

// player carries a scenario out.
type player struct {
	*world.World
	scenario Scenario
	named    world.Simulable // nil for etcd and memory
	start    time.Duration   // of the load
}

// Play runs the scenario in its world: start, load and timeline, heal, settle, read everything
// through every member, collect their accounts. It returns the first failure, which the checks of
// the history come last to find.
func (s Scenario) Play(in *world.World) error {
	named, err := world.NamedStore(s.Cluster.System, s.Cluster.Options)
	if err != nil {
		return err
	}
	w := &player{World: in, scenario: s, named: named}
	steps := world.Steps{"start": w.boot, "ready": w.ready, "load": w.load}
	if s.Brief {
		return w.RunPhases(steps)
	}
	maps.Copy(steps, world.Steps{"drain": w.drain, "settle": w.settle, "final": w.finalReads, "collect": w.collect})
	if err := w.RunPhases(steps); err != nil {
		return err
	}
	return w.judge()
}

func (w *player) boot() error {
	for _, n := range w.Nodes {
		n.Start(w.Boot + w.StartDelay(n.Name, w.scenario.Cluster.StartFirst))
	}
	return nil
}

func (w *player) ready() error {
	if !w.Ready(w.Loop.Now() + readyBound + 20*w.ElectionTimeout) {
		return w.recordUnsettled("the cluster was not ready to begin with")
	}
	return nil
}

// load offers the load, while the entries of the timeline are carried out.
func (w *player) load() error {
	w.start = w.Loop.Now()
	w.offer()
	for i, e := range w.scenario.Timeline {
		if err := w.plan(i+1, e); err != nil {
			return err
		}
	}
	return w.Run(loop.Stop{Time: w.start + w.scenario.Lasts})
}

func (w *player) drain() error {
	w.Drain() // everything has been undone
	return nil
}

func (w *player) settle() error {
	if !w.Settled(settleBound + 20*w.ElectionTimeout) {
		return w.recordUnsettled("no leader stayed, or not every member served, though all had healed")
	}
	w.Agree(reckon.SystemInfoOf(w.named).Serving)
	return nil
}

func (w *player) recordUnsettled(why string) error {
	if w.Loop.Failure() == nil {
		w.Fail(liveness, why)
	}
	return w.Loop.Failure()
}

// plan has the entry carried out at its point.
func (w *player) plan(number int, e Entry) error {
	p, err := e.parse()
	if err != nil {
		return fmt.Errorf("entry %d of the timeline: %w", number, err)
	}
	w.Loop.Go(e.String(), func(c *loop.Coroutine) {
		c.WaitUntil(w.start + e.At)
		if e.Step > 0 {
			c.Await(w.left(), func() bool { return w.Loop.Steps() >= e.Step })
		}
		if p.want != nil {
			w.want(c, p)
			return
		}
		w.do(c, number, p)
	})
	return nil
}

// Undone returns what was to be done to the world and was not, with the reason: faults that missed, and entries of the
// timeline for which the run ended too early.
func Undone(w *world.World, timeline ...Entry) (all []string) {
	for _, e := range w.History.Events {
		if e.Kind == history.Missed {
			all = append(all, e.Subject+": "+strings.TrimPrefix(e.Detail, e.Subject+": "))
		}
	}
	start, loaded := w.History.PhaseStart("load")
	for _, e := range timeline {
		if !loaded || start+e.At > w.Loop.Now() {
			all = append(all, e.String()+": the run had ended")
		}
	}
	return all
}

// left returns how much of the load is to come.
func (w *player) left() time.Duration { return w.start + w.scenario.Lasts - w.Loop.Now() }

// await waits for the entry's condition, and reports whether to go on.
func (w *player) await(c *loop.Coroutine, e Entry, holds func() bool) bool {
	bound := w.left()
	if e.Within > 0 {
		bound = min(bound, e.Within)
	}
	if c.Await(bound, holds) || e.Within > 0 {
		return true
	}
	w.Fail(wanted, fmt.Sprintf("%s never came about, after which there was to be %q", e.After, e.Do+e.Want))
	return false
}

func (w *player) want(c *loop.Coroutine, p parsed) {
	if p.after != nil && !w.await(c, p.Entry, func() bool { return p.after.Holds(w.World) == nil }) {
		return
	}
	if err := p.want.Holds(w.World); err != nil {
		w.Fail(wanted, fmt.Sprintf("%s: %v", p.Want, err))
	}
}

// holdsOf returns the condition whose hosts are those of the call.
func (w *player) holdsOf(predicate string, who []string) func() bool {
	c, err := world.ParseCondition(strings.Join(who, ",") + " " + predicate)
	return func() bool { return err == nil && c.Holds(w.World) == nil }
}

// damages are the hooks by which a member may forget what it knew, as checks have to know.
var damages = map[string]history.State{"disk bad-sector": history.BadSector, "disk rot": history.BitRot}

// do makes the call, and undoes it in time.
func (w *player) do(c *loop.Coroutine, number int, p parsed) {
	var who []string
	var unknown error
	known := func() bool {
		who, unknown = p.call.Subject(w.World)
		return unknown == nil
	}
	if !p.call.OfPaths() && !c.Await(min(w.left(), 2*w.ElectionTimeout), known) {
		w.Event(history.NewMissed(number, p.Do, unknown.Error()))
		return
	}
	call := p.call.On(who)
	switch {
	case p.after != nil:
		if !w.await(c, p.Entry, func() bool { return p.after.Holds(w.World) == nil }) {
			return
		}
	case p.After != "":
		if !w.await(c, p.Entry, w.holdsOf(p.After, who)) {
			return
		}
	}
	undo, _, err := call.Apply(w.World)
	if err != nil {
		w.Event(history.NewMissed(number, p.Do, err.Error()))
		return
	}
	if state, ok := damages[call.Hook()]; ok {
		for _, name := range who {
			w.Event(history.NewHeld(number, name, state))
		}
	}
	w.Event(history.NewInjected(history.Injection{Number: number, Fault: p.Do, Target: strings.Join(who, " ")}))
	end := w.start + w.scenario.Lasts
	if p.For > 0 {
		end = min(end, max(w.Loop.Now(), w.start+p.At+p.For))
	}
	c.WaitUntil(end)
	undo()
	w.Event(history.NewHealed(number, p.Do))
}

// offer has the clients offer the operations, whose events are numbered.
func (w *player) offer() {
	if l := w.scenario.Load; l != nil { // as a slice that grows would copy most of them several times
		n := int(l.Rate*w.scenario.Lasts.Seconds()) + (1+attempts/2)*l.Keys*len(w.Nodes)
		w.History.Ops = slices.Grow(w.History.Ops, min(n, 1<<20))
	}
	queued := uint64(0)
	number := func(history.Op) uint64 {
		queued++
		return queued - 1
	}
	w.ScheduleOps(w.scenario.ops(), math.MaxInt64, number, func(op history.Op) {
		w.Begin(slices.Index(w.Config.Clients, op.Client), -1, op, nil)
	})
}

// attempts is how often a final read is tried.
const attempts = 10

// finalReads reads every key through every member.
func (w *player) finalReads() error {
	for m, n := range w.Nodes {
		for _, key := range w.scenario.keys() {
			w.BeginWithRetries(0, m, history.Op{Stage: history.Final, Client: n.Name, Key: key}, attempts, nil)
		}
	}
	w.Until(w.Loop.Now()+attempts*(w.OpTimeout+time.Second), w.Idle)
	return nil
}

// slack is how many entries a member may append while it takes a snapshot.
const slack = 64

// holdsLittle wants each member to come to hold no more entries of its log than its settings
// explain.
func (w *player) holdsLittle() {
	o := w.scenario.Cluster.options(w.scenario.Cluster.Members)
	most := int(o.SnapshotCount+o.CatchUp) + slack
	for _, n := range w.Nodes {
		within := func() bool {
			m, ok := n.Memory()
			return !ok || m.Entries <= most
		}
		if w.Loop.Failure() == nil && !w.Until(w.Loop.Now()+w.OpTimeout, within) {
			m, _ := n.Memory()
			w.Fail(world.Leak, fmt.Sprintf("%s holds %d entries of its log in memory, where its settings explain %d",
				n.Name, m.Entries, most))
		}
	}
}

// collect takes down the members' accounts of their past, and the hashes of their states.
func (w *player) collect() error {
	if w.named != nil { // others have no log of raft's, and each member its own revisions
		world.RequireTombstonesDropped(w.World, settleBound)
		return w.Loop.Failure()
	}
	w.holdsLittle()
	w.Until(w.Loop.Now()+w.ElectionTimeout, w.Agreed)
	for _, n := range w.Nodes {
		m := world.Member(n)
		if m == nil {
			continue
		}
		s := m.Status()
		w.Event(history.NewHash(n.Name, s.Revision, s.Hash))
		before := len(w.History.Changes)
		w.History.Changes = slices.AppendSeq(w.History.Changes, m.Changes())
		w.Event(history.NewCollected(n.Name, len(w.History.Changes)-before, s.Revision))
	}
	return w.Loop.Failure()
}

// judge runs the checks of the history. Of several that fail, the one that the scenario names counts.
func (w *player) judge() error {
	var found *check.Result
	for _, r := range w.scenario.Check(w.World) {
		if r.Verdict == check.Invalid && (found == nil || r.Name == w.scenario.Finds) {
			found = &r
		}
	}
	if found != nil {
		w.Fail(found.Name, found.Detail)
	}
	return w.Loop.Failure()
}

// Check judges the world's history by the checks of real runs.
func (s Scenario) Check(w *world.World) []check.Result {
	named, _ := world.NamedStore(s.Cluster.System, s.Cluster.Options) // an error keeps the scenario from being played
	return world.CheckStore(named, &w.History, w.Config.Nodes, s.Finds)
}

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

func (pl *player) boot() error {
	for _, n := range pl.Nodes {
		n.Start(pl.Boot + pl.StartDelay(n.Name, pl.scenario.Cluster.StartFirst))
	}
	return nil
}

func (pl *player) ready() error {
	if !pl.Ready(pl.Loop.Now() + readyBound + 20*pl.ElectionTimeout) {
		return pl.recordUnsettled("the cluster was not ready to begin with")
	}
	return nil
}

// load offers the load, while the entries of the timeline are carried out.
func (pl *player) load() error {
	pl.start = pl.Loop.Now()
	pl.offer()
	for i, e := range pl.scenario.Timeline {
		if err := pl.plan(i+1, e); err != nil {
			return err
		}
	}
	return pl.Run(loop.Stop{Time: pl.start + pl.scenario.Lasts})
}

func (pl *player) drain() error {
	pl.Drain() // everything has been undone
	return nil
}

func (pl *player) settle() error {
	if !pl.Settled(settleBound + 20*pl.ElectionTimeout) {
		return pl.recordUnsettled("no leader stayed, or not every member served, though all had healed")
	}
	pl.Agree(reckon.SystemInfoOf(pl.named).Serving)
	return nil
}

func (pl *player) recordUnsettled(why string) error {
	if pl.Loop.Failure() == nil {
		pl.Fail(liveness, why)
	}
	return pl.Loop.Failure()
}

// plan has the entry carried out at its point.
func (pl *player) plan(number int, e Entry) error {
	p, err := e.parse()
	if err != nil {
		return fmt.Errorf("entry %d of the timeline: %w", number, err)
	}
	pl.Loop.Go(e.String(), func(c *loop.Coroutine) {
		c.WaitUntil(pl.start + e.At)
		if e.Step > 0 {
			c.Await(pl.left(), func() bool { return pl.Loop.Steps() >= e.Step })
		}
		if p.want != nil {
			pl.want(c, p)
			return
		}
		pl.do(c, number, p)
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
func (pl *player) left() time.Duration { return pl.start + pl.scenario.Lasts - pl.Loop.Now() }

// await waits for the entry's condition, and reports whether to go on.
func (pl *player) await(c *loop.Coroutine, e Entry, holds func() bool) bool {
	bound := pl.left()
	if e.Within > 0 {
		bound = min(bound, e.Within)
	}
	if c.Await(bound, holds) || e.Within > 0 {
		return true
	}
	pl.Fail(wanted, fmt.Sprintf("%s never came about, after which there was to be %q", e.After, e.Do+e.Want))
	return false
}

func (pl *player) want(c *loop.Coroutine, p parsed) {
	if p.after != nil && !pl.await(c, p.Entry, func() bool { return p.after.Holds(pl.World) == nil }) {
		return
	}
	if err := p.want.Holds(pl.World); err != nil {
		pl.Fail(wanted, fmt.Sprintf("%s: %v", p.Want, err))
	}
}

// holdsOf returns the condition whose hosts are those of the call.
func (pl *player) holdsOf(predicate string, who []string) func() bool {
	c, err := world.ParseCondition(strings.Join(who, ",") + " " + predicate)
	return func() bool { return err == nil && c.Holds(pl.World) == nil }
}

// damages are the hooks by which a member may forget what it knew, as checks have to know.
var damages = map[string]history.State{"disk bad-sector": history.BadSector, "disk rot": history.BitRot}

// do makes the call, and undoes it in time.
func (pl *player) do(c *loop.Coroutine, number int, p parsed) {
	var who []string
	var unknown error
	known := func() bool {
		who, unknown = p.call.Subject(pl.World)
		return unknown == nil
	}
	if !p.call.OfPaths() && !c.Await(min(pl.left(), 2*pl.ElectionTimeout), known) {
		pl.Event(history.NewMissed(number, p.Do, unknown.Error()))
		return
	}
	call := p.call.On(who)
	switch {
	case p.after != nil:
		if !pl.await(c, p.Entry, func() bool { return p.after.Holds(pl.World) == nil }) {
			return
		}
	case p.After != "":
		if !pl.await(c, p.Entry, pl.holdsOf(p.After, who)) {
			return
		}
	}
	undo, _, err := call.Apply(pl.World)
	if err != nil {
		pl.Event(history.NewMissed(number, p.Do, err.Error()))
		return
	}
	if state, ok := damages[call.Hook()]; ok {
		for _, name := range who {
			pl.Event(history.NewHeld(number, name, state))
		}
	}
	pl.Event(history.NewInjected(history.Injection{Number: number, Fault: p.Do, Target: strings.Join(who, " ")}))
	end := pl.start + pl.scenario.Lasts
	if p.For > 0 {
		end = min(end, max(pl.Loop.Now(), pl.start+p.At+p.For))
	}
	c.WaitUntil(end)
	undo()
	pl.Event(history.NewHealed(number, p.Do))
}

// offer has the clients offer the operations, whose events are numbered.
func (pl *player) offer() {
	if l := pl.scenario.Load; l != nil { // as a slice that grows would copy most of them several times
		n := int(l.Rate*pl.scenario.Lasts.Seconds()) + (1+attempts/2)*l.Keys*len(pl.Nodes)
		pl.History.Ops = slices.Grow(pl.History.Ops, min(n, 1<<20))
	}
	queued := uint64(0)
	number := func(history.Op) uint64 {
		queued++
		return queued - 1
	}
	pl.ScheduleOps(pl.scenario.ops(), math.MaxInt64, number, func(op history.Op) {
		pl.Begin(slices.Index(pl.Config.Clients, op.Client), -1, op, nil)
	})
}

// attempts is how often a final read is tried.
const attempts = 10

// finalReads reads every key through every member.
func (pl *player) finalReads() error {
	for m, n := range pl.Nodes {
		for _, key := range pl.scenario.keys() {
			pl.BeginWithRetries(0, m, history.Op{Stage: history.Final, Client: n.Name, Key: key}, attempts, nil)
		}
	}
	pl.Until(pl.Loop.Now()+attempts*(pl.OpTimeout+time.Second), pl.Idle)
	return nil
}

// slack is how many entries a member may append while it takes a snapshot.
const slack = 64

// holdsLittle wants each member to come to hold no more entries of its log than its settings
// explain.
func (pl *player) holdsLittle() {
	o := pl.scenario.Cluster.options(pl.scenario.Cluster.Members)
	most := int(o.SnapshotCount+o.CatchUp) + slack
	for _, n := range pl.Nodes {
		within := func() bool {
			m, ok := n.Memory()
			return !ok || m.Entries <= most
		}
		if pl.Loop.Failure() == nil && !pl.Until(pl.Loop.Now()+pl.OpTimeout, within) {
			m, _ := n.Memory()
			pl.Fail(world.Leak, fmt.Sprintf("%s holds %d entries of its log in memory, where its settings explain %d",
				n.Name, m.Entries, most))
		}
	}
}

// collect takes down the members' accounts of their past, and the hashes of their states.
func (pl *player) collect() error {
	if pl.named != nil { // others have no log of raft's, and each member its own revisions
		world.RequireTombstonesDropped(pl.World, settleBound)
		return pl.Loop.Failure()
	}
	pl.holdsLittle()
	pl.Until(pl.Loop.Now()+pl.ElectionTimeout, pl.Agreed)
	for _, n := range pl.Nodes {
		m := world.Member(n)
		if m == nil {
			continue
		}
		s := m.Status()
		pl.Event(history.NewHash(n.Name, s.Revision, s.Hash))
		before := len(pl.History.Changes)
		pl.History.Changes = slices.AppendSeq(pl.History.Changes, m.Changes())
		pl.Event(history.NewCollected(n.Name, len(pl.History.Changes)-before, s.Revision))
	}
	return pl.Loop.Failure()
}

// judge runs the checks of the history. Of several that fail, the one that the scenario names counts.
func (pl *player) judge() error {
	var found *check.Result
	for _, r := range pl.scenario.Check(pl.World) {
		if r.Verdict == check.Invalid && (found == nil || r.Name == pl.scenario.Finds) {
			found = &r
		}
	}
	if found != nil {
		pl.Fail(found.Name, found.Detail)
	}
	return pl.Loop.Failure()
}

// Check judges the world's history by the checks of real runs.
func (s Scenario) Check(w *world.World) []check.Result {
	named, _ := world.NamedStore(s.Cluster.System, s.Cluster.Options) // an error keeps the scenario from being played
	return world.CheckStore(named, &w.History, w.Config.Nodes, s.Finds)
}

package conductor

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/reckon/runner/load"
)

// Progress is the state of a run at one moment, for display.
type Progress struct {
	Phase     history.PhaseName
	Elapsed   time.Duration  // in the load phase: since the load started; in others: since the phase started
	Total     time.Duration  // of the load; 0 in other phases
	OK        int            // acknowledged, in all
	Latencies load.Latencies // of the operations acknowledged since the last Progress
	Failed    int            // in all
	Unknown   int            // in all
	Leader    string         // "" for none
	// Leaderless: the system has no leader.
	Leaderless bool
	Term       uint64
	InEffect   []string // faults in effect, "kill: leader n2 killed"
	Notes      []string // events since the last Progress, a line each
}

// showEvery is how often the progress is shown.
const showEvery = 250 * time.Millisecond

// progress gathers a Progress. The zero value is ready.
type progress struct {
	mu           sync.Mutex
	now          Progress
	since        time.Duration // when the phase was entered
	start, end   time.Duration // of the load
	activeFaults map[int]string
	holds        map[string]int          // how many injections keep each node dead or paused
	undone       map[int][]string        // what each injection has undone so far: "restarted n2"
	actions      map[int][]history.Event // the Held and Degraded events of each injection
	leaders      []history.Event
	latencies    load.Latencies
}

// setPhase sets the current phase. Its start time comes from the phase's event.
func (p *progress) setPhase(phase history.PhaseName) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.now.Phase = phase
}

func (p *progress) setLeaderless() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.now.Leaderless = true
}

func (p *progress) startLoad(start, end time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.now.Phase = "load"
	p.start = start
	p.end = end
}

// applyEvent updates the progress from an event.
func (p *progress) applyEvent(e history.Event) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.activeFaults == nil {
		p.activeFaults = map[int]string{}
		p.holds = map[string]int{}
		p.undone = map[int][]string{}
		p.actions = map[int][]history.Event{}
	}
	i, _ := e.InjectionNumber()
	if e.Kind == history.Held || e.Kind == history.Degraded {
		p.actions[i] = append(p.actions[i], e)
	}
	switch e.Kind {
	case history.Phase:
		p.since = e.At
	case history.Triggered:
		p.note(e.At, "the condition for %s holds: %.200s", trait.KindName(e.Subject), e.Detail)
	case history.Injected:
		if e.Marked() {
			p.activeFaults[i] = e.Subject
			p.note(e.At, "marked: %s", e.Subject)
			return
		}
		leader := leaderAt(p.leaders, e.At-e.Attempt())
		p.activeFaults[i] = trait.KindName(e.Subject) + ": " + describeInjection(e, p.actions[i], leader)
		p.note(e.At, "injected %s", p.activeFaults[i])
	case history.Held, history.Released, history.Restored:
		p.trackUndoing(i, e)
	case history.Healed:
		if e.Marked() {
			caveat := ""
			if down := e.StillDown(); len(down) > 0 {
				caveat = ", but " + strings.Join(down, ", ") + " has not answered yet"
			}
			p.note(e.At, "marked as over: %s%s", e.Subject, caveat)
			delete(p.activeFaults, i)
			return
		}
		text := trait.KindName(e.Subject) + ": " + strings.Join(p.undone[i], ", ")
		p.note(e.At, "end of fault %s", strings.TrimSuffix(text, ": "))
		delete(p.actions, i)
		delete(p.activeFaults, i)
		delete(p.undone, i)
	case history.Missed:
		p.note(e.At, "missed %s: %s", trait.KindName(e.Subject), e.Detail)
	case history.Leads:
		if p.now.Leaderless {
			return // the event names the node that faults on the leader target instead
		}
		p.now.Leader = e.Subject
		p.now.Term = e.Term()
		p.leaders = append(p.leaders, e)
		if e.Subject == "" {
			p.note(e.At, "no node leads")
		} else {
			p.note(e.At, "%s leads term %d", e.Subject, e.Term())
		}
	case history.Served:
		p.note(e.At, "%s is seen to serve clients, %.2f s after the heal", e.Subject, e.After().Seconds())
	case history.Ended:
		p.note(e.At, "%s ended by itself: %s", e.Subject, e.Detail)
	case history.Inconclusive:
		p.note(e.At, "harness: %s", e.Detail)
	case apprecord.Kind:
		if e.Step == apprecord.Advised {
			p.note(e.At, "%s%s", apprecord.AdvicePrefix, e.Detail)
		}
	}
}

// releaseVerbs says what happens to a node when the last injection releases it from a state.
var releaseVerbs = map[history.State]string{history.Dead: "restarted", history.Paused: "resumed"}

// trackUndoing remembers what an injection undoes, for the note on its end. A node that another injection still holds
// is left out.
func (p *progress) trackUndoing(injection int, e history.Event) {
	var action string
	switch verb := releaseVerbs[e.State]; {
	case e.Kind == history.Restored:
		action = "restored its links"
	case verb == "":
	case e.Kind == history.Held:
		p.holds[e.Subject]++
	default:
		if p.holds[e.Subject] = max(0, p.holds[e.Subject]-1); p.holds[e.Subject] == 0 {
			action = verb + " " + e.Subject
		}
	}
	if action != "" && !slices.Contains(p.undone[injection], action) {
		p.undone[injection] = append(p.undone[injection], action)
	}
}

// note adds a line to Notes. Once the load has started, the line begins with the time since then.
func (p *progress) note(at time.Duration, format string, args ...any) {
	when := "          " // before the load, its clock has not started
	if p.start > 0 {
		when = fmt.Sprintf("%6.2f s  ", (at - p.start).Seconds())
	}
	p.now.Notes = append(p.now.Notes, when+fmt.Sprintf(format, args...))
}

// add counts the operations that a driver reports as ended.
func (p *progress) add(d load.Progress) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.now.OK += d.OK
	p.latencies.Merge(d.Latencies)
	p.now.Failed += d.Failed
	p.now.Unknown += d.Unknown
}

// finishedOps returns the number of operations that drivers have reported as finished.
func (p *progress) finishedOps() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return int64(p.now.OK + p.now.Failed + p.now.Unknown)
}

// takeSnapshot returns the current progress and resets the latencies and notes.
func (p *progress) takeSnapshot(now time.Duration) Progress {
	p.mu.Lock()
	defer p.mu.Unlock()
	out := p.now
	out.Elapsed = max(0, now-p.since)
	if out.Phase == "load" {
		out.Total = p.end - p.start
	}
	out.Latencies = p.latencies
	for _, i := range slices.Sorted(maps.Keys(p.activeFaults)) {
		out.InEffect = append(out.InEffect, p.activeFaults[i])
	}
	p.latencies = load.Latencies{}
	p.now.Notes = nil
	return out
}

// show calls watch with the progress until ctx ends, and once more then.
func (p *progress) show(ctx context.Context, c clock.Clock, watch func(Progress)) {
	clock.Every(ctx, showEvery, func() { watch(p.takeSnapshot(c.Now())) })
	watch(p.takeSnapshot(c.Now()))
}

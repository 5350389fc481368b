// Package serveprobe asks members of a store, from a client host, whether they serve: a Prober
// reads through one member alone where no operation of the load went through it for an election
// timeout, and reads and writes through each member once the cluster is to settle. It decides
// nothing: it reports the outcomes, and clusterstate.Monitor decides.
package serveprobe

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/clock"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/internal/clusterstate"
	"github.com/reckon-bench/reckon/reckon/internal/load"
)

const (
	// every is how often, at most, a member is asked.
	every = 500 * time.Millisecond
	// leastWait is the shortest time allowed for an answer, which includes making a connection.
	leastWait = time.Second
	// atOnce bounds how many requests to one member are under way at once.
	atOnce = 8
	// refresh is how often, at most, equal outcomes of one member's operations of the load are
	// reported.
	refresh = 250 * time.Millisecond
)

// Config has what a prober needs from the run.
type Config struct {
	Client         string // the client host
	Index, Clients int    // index of this client host, and their number
	Members        []reckon.Member
	Serving        reckon.Serving
	// Dial makes a client of one member alone.
	Dial                       func(ctx context.Context, m reckon.Member) (reckon.Client, error)
	Clock                      clock.Clock
	ElectionTimeout, OpTimeout time.Duration
	Record                     func(reckon.Op)           // takes the prober's own operations; safe for concurrent use
	Answer                     func(clusterstate.Answer) // safe for concurrent use
}

// Responsible returns the members that the client with that index asks. One client host asks each
// member: the first to which it is the nearest, or, where there is none, one of all in turn.
func Responsible(s reckon.Setting, members []reckon.Member, client int) (mine []reckon.Member) {
	for i, m := range members {
		by := i % max(len(s.Clients), 1)
		for k, c := range s.Clients {
			if s.Nearest[c] == m.Name {
				by = k
				break
			}
		}
		if by == client {
			mine = append(mine, m)
		}
	}
	return mine
}

// A Prober asks the members. It is safe for concurrent use.
type Prober struct {
	Config
	processes load.Processes
	settling  chan struct{} // closed by Settle

	mu       sync.Mutex
	through  map[string]time.Duration // by member: when an operation of the load last ended
	reported map[way]report
}

// way is one kind of operation through one member.
type way struct {
	member string
	kind   history.Kind
}

// report is the last outcome that was reported of one kind of operation.
type report struct {
	ok   bool
	at   time.Duration // when it ended
	call time.Duration // call of the newest operation that was answered, reported or not
}

// New returns a prober that does not ask yet.
func New(c Config) *Prober {
	return &Prober{Config: c, settling: make(chan struct{}), through: map[string]time.Duration{}, reported: map[way]report{}}
}

// Saw takes in an operation of the load that has ended. It reports the outcome where it is new: the
// first success, the first failure, and then one from time to time. A read from the member's own state says nothing.
func (p *Prober) Saw(op reckon.Op) {
	if op.Via != "" && !op.Serializable && p.news(op) {
		p.pass(op)
	}
}

func (p *Prober) news(op reckon.Op) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.through[op.Via] = max(p.through[op.Via], op.Return)
	w, ok := way{op.Via, op.Kind}, op.Outcome == history.OK
	last, any := p.reported[w]
	if !ok && op.Call < last.call {
		return false // an operation that was called later has been answered
	}
	if ok {
		last.call = max(last.call, op.Call)
	}
	news := !any || ok != last.ok || op.Return-last.at >= refresh
	if news {
		last.ok, last.at = ok, op.Return
	}
	if any || news {
		p.reported[w] = last
	}
	return news
}

func (p *Prober) pass(op reckon.Op) {
	p.Answer(clusterstate.Answer{Node: op.Via, Kind: op.Kind, OK: op.Outcome == history.OK, Call: op.Call, Return: op.Return})
}

// Settle has every member asked from now on, even if operations of the load went through it: for a
// read and, if the system acknowledges writes, for a write. It may be called once.
func (p *Prober) Settle() { close(p.settling) }

// Run asks until ctx ends, and returns when nothing is under way. Requests that it cuts short are
// not recorded.
func (p *Prober) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	for _, m := range p.Members {
		wg.Go(func() { p.watch(ctx, m) })
	}
}

// watch asks one member whenever it is to be asked.
func (p *Prober) watch(ctx context.Context, m reckon.Member) {
	all := &clients{dial: func(ctx context.Context) (reckon.Client, error) { return p.Dial(ctx, m) }}
	defer all.close()
	var wg sync.WaitGroup
	defer wg.Wait()
	room := make(chan struct{}, atOnce)
	ticks := time.NewTicker(every)
	defer ticks.Stop()
	settling := p.settling
	for {
		select {
		case <-ctx.Done():
			return
		case <-settling:
			settling = nil // asked at once, and from then on at every tick
			ticks.Reset(every)
		case <-ticks.C:
			if settling != nil && !p.silent(m.Name) {
				continue
			}
		}
		select {
		case room <- struct{}{}:
			write := settling == nil && !p.Serving.ReadOnly
			wg.Go(func() { p.ask(ctx, m, write, all); <-room })
		default: // as many as that are under way
		}
	}
}

// silent reports whether no operation of the load went through the member for an election timeout.
func (p *Prober) silent(member string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	last, any := p.through[member]
	return !any || p.Clock.Now()-last >= p.ElectionTimeout
}

// ask asks the member for a read and, where that is answered and a write is to be asked for as
// well, for that.
func (p *Prober) ask(ctx context.Context, m reckon.Member, write bool, all *clients) {
	client := all.take(ctx)
	op := reckon.Op{Kind: history.Read}
	answered := p.do(ctx, client, m, op)
	if answered && write {
		op.Kind, op.Value = history.Write, fmt.Sprintf("%s %d", m.Name, p.Clock.Now())
		answered = p.do(ctx, client, m, op)
	}
	all.release(client, answered)
}

// do carries out the operation, and returns whether it was answered.
func (p *Prober) do(ctx context.Context, client reckon.Client, m reckon.Member, op reckon.Op) bool {
	octx, cancel := context.WithTimeout(ctx, p.wait())
	defer cancel()
	op.Stage, op.Client, op.Key, op.Due = history.Probing, p.Client, history.ServingKey, p.Clock.Now()
	slot, _ := p.processes.Begin(&op, p.Clock, p.Index, p.Clients)
	op.Process += history.ProbeProcess
	done := client.Do(octx, op)
	if ctx.Err() != nil && done.Outcome != history.OK {
		return false // it was cut short, so it says nothing about the member
	}
	done.Via = m.Name // there is no other member to choose
	p.processes.End(slot, done, p.Clock, func(op reckon.Op) {
		p.Record(op)
		p.pass(op)
	})
	return done.Outcome == history.OK
}

// wait returns how long to wait for an answer. A shorter time-out of the load limits what clients accept;
// it does not show that a member is down.
func (p *Prober) wait() time.Duration {
	return max(leastWait, min(p.OpTimeout, 2*p.ElectionTimeout))
}

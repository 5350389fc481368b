package plan

import (
	"fmt"
	"slices"
	"time"
)

// Bounds limit the errors of the harness itself; a run that exceeds one of them is inconclusive.
type Bounds struct {
	// Lag bounds how late, after its due time, the generator dispatches an operation, at the 99th
	// percentile. This lag is part of every measured latency, so the bound follows the latencies
	// that are to be measured: see LagRule.
	Lag time.Duration
	// Late bounds how long after its due time the fabric delivers a packet, at the 99th percentile.
	Late time.Duration
	// InFlight bounds how many operations of one client are under way at once. Each ends by its
	// time-out, so only a client that does not return in time can reach the bound.
	InFlight int
	// Settle bounds how long the cluster takes to settle after the load.
	Settle time.Duration
	// Ready bounds how long it takes to be ready after its start.
	Ready time.Duration
	// Preload bounds how long it takes to write every key before the load, and Final to read every
	// key through every member at the end and to collect the store's own account of its past.
	Preload, Final time.Duration
}

// LatenessShare is the share of an election timeout by which the generator and the links may be
// late at the 99th percentile: a harness that is later could itself unseat a leader.
const LatenessShare = 10 // a tenth

// LagRule states how the bound on the generator's lag comes about.
const LagRule = "a tenth of an election timeout, but no more than 50ms or the quickest write takes over the links, whichever is longer"

// leastLag is the lag that any machine may have: while other programs run, its timers are no more
// exact than that.
const leastLag = 50 * time.Millisecond

// lagBound follows LagRule.
func (p *Plan) lagBound() time.Duration {
	if p.Observed { // over links that nobody knows
		return p.Options.FailureTimeout / LatenessShare
	}
	return min(p.Options.FailureTimeout/LatenessShare, max(leastLag, p.quickestWrite()))
}

// quickestWrite returns what the quickest write takes over the links: from a client to a member and
// back, and from there to the farthest of the majority nearest to it and back.
func (p *Plan) quickestWrite() time.Duration {
	quickest := time.Duration(1<<63 - 1)
	for _, c := range p.Setting.Clients {
		for _, m := range p.Setting.Used(c) {
			var trips []time.Duration
			for _, other := range p.Setting.Nodes {
				if other != m {
					trips = append(trips, p.trip(m, other))
				}
			}
			slices.Sort(trips)
			write := p.trip(c, m)
			if majority := len(p.Setting.Nodes)/2 + 1; majority > 1 {
				write += trips[majority-2]
			}
			quickest = min(quickest, write)
		}
	}
	if quickest == 1<<63-1 {
		return 0
	}
	return quickest
}

// CollectBound bounds how long it takes to collect the store's own account, and how long workers
// take to finish their work.
const CollectBound = 2 * time.Minute

// WorkBound bounds how long the store may take for an administrator's work, such as a defragmentation of
// gigabytes: no client waits that long.
const WorkBound = 15 * time.Minute

// AtOnce is how many operations of one client are under way at once before and after the load.
const AtOnce = 64

// MaxInFlight is generous: it takes 100,000 operations a second that all hang until a time-out of
// five seconds to reach it. Each costs some 10 KiB.
const MaxInFlight = 500_000

// bounded checks that the strikes lie within the run, and sets the bounds.
func (p *Plan) bounded() error {
	for _, s := range p.Strikes {
		if s.From < 0 || s.To < s.From || s.To > p.Options.Duration {
			return fmt.Errorf("fault %s: would last from %v to %v, outside the run, which lasts %v; --fault-at moves it and --fault-for sets its length", s.Fault, s.From, s.To, p.Options.Duration)
		}
	}
	p.setBounds()
	return nil
}

func (p *Plan) setBounds() {
	et := p.Options.FailureTimeout
	slowest := max(et, p.Setting.SlowestElection)
	p.Bounds = Bounds{
		Lag: p.lagBound(), Late: et / LatenessShare,
		InFlight: MaxInFlight,
		Settle:   30*time.Second + 20*slowest + p.datasetTime(),
		Ready:    60*time.Second + 10*slowest + p.datasetTime(),
	}
	if p.Front() != nil { // whose servers start too, and take much more of the processors
		p.Bounds.Ready += 2 * time.Minute
	}
	keys, clients := p.keys(), max(len(p.Setting.Clients), 1)
	p.Bounds.Preload = p.Bounds.Ready + p.inTurn((keys+clients-1)/clients)
	p.Bounds.Preload += p.carried()
	if p.Options.ClientCmd != "" {
		p.Bounds.Preload += p.Options.ClientReady
	}
	p.Bounds.Final = p.Bounds.Settle + CollectBound + p.inTurn(keys)
}

// Patience returns how long an operation outside the load may take: as long as one of the load, but never
// so short that a busy machine decides whether it is answered.
func Patience(opTimeout time.Duration) time.Duration { return max(opTimeout, time.Second) }

// inTurn bounds how long n operations of one client take before or after the load. It allows a
// second, or a fifth of the time-out, for each AtOnce of them: many times what they take, even
// where the quorum is far away.
func (p *Plan) inTurn(n int) time.Duration {
	return time.Duration((n+AtOnce-1)/AtOnce) * max(time.Second, p.Options.OpTimeout/5)
}

// carried bounds how long the links take to carry the first values.
func (p *Plan) carried() time.Duration {
	if p.slowestRate() == 0 {
		return 0
	}
	bytes := 0
	for _, w := range p.Preloaders() {
		for i := range p.Setting.Clients {
			for op := range w.Value.Preload(p.Setting, i, 0) {
				bytes += len(op.Value)
			}
		}
	}
	return p.transferTime(int64(bytes))
}

// transferTime returns four times what the slowest link takes for that many bytes; 0 if no link has a rate.
func (p *Plan) transferTime(bytes int64) time.Duration {
	if p.slowestRate() == 0 {
		return 0
	}
	return time.Duration(4 * 8 * float64(bytes) / float64(p.slowestRate()) * float64(time.Second))
}

// slowestRate returns the lowest rate of any link in bits per second; 0 if none has one.
func (p *Plan) slowestRate() (slowest uint64) {
	for _, s := range p.Links {
		if s.Rate > 0 && (slowest == 0 || s.Rate < slowest) {
			slowest = s.Rate
		}
	}
	return slowest
}

// keys counts the keys of all workloads that read theirs at the end.
func (p *Plan) keys() (n int) {
	for range p.Finals(p.Setting) {
		n++
	}
	return n
}

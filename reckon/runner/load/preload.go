package load

import (
	"errors"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan"
)

const (
	// A client that is still connecting may fail at once, so attempts back off exponentially, about ten seconds in all.
	preloadPause    = 50 * time.Millisecond
	maxPreloadPause = 2 * time.Second
)

// A Preload writes the keys of one client that must exist before the load. It is the same for real and simulated runs.
type Preload struct {
	Parts   plan.Parts
	Setting reckon.Setting
	Client  int // index in Setting.Clients
	// It gives up if no write was acknowledged for Stall, and after Limit in any case.
	Stall, Limit time.Duration

	Clock clock.Clock
	Send  func(reckon.Op)           // starts a write; at most plan.AtOnce are in flight
	Next  func() (reckon.Op, error) // waits until a write has ended
	Pause func(until time.Duration)

	timeout        time.Duration // of one write
	start, lastAck time.Duration
	window         int            // how many writes may be in flight
	inFlight       map[string]int // the size of each value, by key
	bytes          int            // their sum
	missing        map[string]bool
	acknowledged   int
	lastError      string
}

// Run writes all keys, and retries unacknowledged writes with new values. Its error says how far it came.
func (p *Preload) Run() error {
	p.start = p.Clock.Now()
	p.window = plan.AtOnce
	p.inFlight = map[string]int{}
	p.lastAck = p.start
	p.timeout = plan.TimeoutsOf(p.Setting, p.Parts.Options.HostRate).Preload
	for _, w := range p.Parts.Preloaders() {
		if err := p.writeKeys(w.Value); err != nil {
			return p.describeFailure(err)
		}
	}
	return nil
}

func (p *Preload) writeKeys(w reckon.Preloader) error {
	for attempt := range reckon.PreloadAttempts {
		if attempt > 0 {
			p.Pause(p.Clock.Now() + min(preloadPause<<(attempt-1), maxPreloadPause))
		}
		retried := p.missing
		p.missing = map[string]bool{}
		for op := range w.Preload(p.Setting, p.Client, attempt) {
			if attempt > 0 && !retried[op.Key] {
				continue
			}
			if err := p.write(op); err != nil {
				return errors.Join(err, p.awaitWrites(0, 0))
			}
		}
		if err := p.awaitWrites(0, 0); err != nil || len(p.missing) == 0 {
			return err
		}
	}
	return fmt.Errorf("a key was not acknowledged in %d attempts", reckon.PreloadAttempts)
}

// write sends the operation as soon as there is room for it, unless the time is up.
func (p *Preload) write(op reckon.Op) error {
	if err := p.awaitWrites(plan.AtOnce, plan.PreloadBytes-len(op.Value)); err != nil {
		return err
	}
	switch now := p.Clock.Now(); {
	case now-p.lastAck > p.Stall:
		return fmt.Errorf("no write was acknowledged for %v", p.Stall.Round(time.Second))
	case now-p.start > p.Limit:
		return fmt.Errorf("it may take at most %v", p.Limit.Round(time.Second))
	}
	p.inFlight[op.Key] = len(op.Value)
	p.bytes += len(op.Value)
	p.Send(op)
	return nil
}

// awaitWrites waits until no write is in flight, or fewer than count and the window, with at most that many bytes.
func (p *Preload) awaitWrites(count, bytes int) error {
	for len(p.inFlight) > 0 && (len(p.inFlight) >= min(count, p.window) || p.bytes > bytes) {
		op, err := p.Next()
		if err != nil {
			return err
		}
		// A write that times out still uses the link. With a fixed window, all writes would time out on a slow one.
		switch took := op.Return - op.Call; {
		case took > p.timeout/2:
			p.window = max(1, min(p.window, len(p.inFlight))-1)
		case took < p.timeout/4:
			p.window = min(plan.AtOnce, p.window+1)
		}
		p.bytes -= p.inFlight[op.Key]
		delete(p.inFlight, op.Key)
		if op.Outcome == history.OK {
			p.acknowledged = p.acknowledged + 1
			p.lastAck = op.Return
		} else {
			p.missing[op.Key] = true
			p.lastError = op.Error
		}
	}
	return nil
}

func (p *Preload) describeFailure(why error) error {
	keys := 0
	for _, w := range p.Parts.Preloaders() {
		for range w.Value.Preload(p.Setting, p.Client, 0) {
			keys++
		}
	}
	var more string
	if _, hasFlag := p.Parts.Flags["max-key"]; hasFlag && p.acknowledged > 0 {
		more = "; try a lower --max-key"
	}
	if p.lastError != "" {
		more += "; the last error was: " + p.lastError
	}
	return fmt.Errorf("the preload stopped after %s of the %s keys of %s, because %w%s",
		human.Count(p.acknowledged), human.Count(keys), p.Setting.Clients[p.Client], why, more)
}

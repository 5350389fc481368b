package cluster

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// VerifierConfig has what a verifier needs from the run.
type VerifierConfig struct {
	Prober *Prober
	Net    *link.Net
	Fabric link.Fabric
	Event  func(history.Event)
	Slack  time.Duration   // extra delay that is allowed for a busy machine
	RunCtx context.Context // ends with the run; nothing is recorded after that
	Downs  *host.Holds     // the hosts whose interface is held down: they send no probes
}

// A Verifier verifies that overlays take effect, and that their removal does. A session at the prompt has none,
// so a nil Verifier verifies nothing.
type Verifier struct {
	VerifierConfig

	watching sync.WaitGroup
	mu       sync.Mutex
	changes  map[link.Path]int // how often each path was changed by an injection or its heal
	cuts     map[link.Path]int // how many of those changes began or ended a cut
	heals    []*Observation    // removals that have not been observed yet
}

// NewVerifier returns a verifier.
func NewVerifier(c VerifierConfig) *Verifier {
	return &Verifier{VerifierConfig: c, changes: map[link.Path]int{}, cuts: map[link.Path]int{}}
}

const (
	controlPaths    = 4                      // how many paths next to the cut ones are probed as controls
	verifyTries     = 5                      // attempts, if other injections keep changing the same paths
	trainGap        = 500 * time.Microsecond // between the probes of a path
	maxTrainGaps    = 10                     // a longer train is sent in batches
	maxProbeWait    = 2 * time.Second        // for probes to reach the links before those change again
	counterInterval = time.Millisecond       // between readings of the counters
)

// send sends the probes. The next change of the links waits for them, so a long train takes no more gaps than a short
// one. Otherwise the 200 probes that measure a loss of 1 % would outlast a short fault.
func (v *Verifier) send(orders []Order) ([]*Train, error) {
	batch := 1
	for _, o := range orders {
		batch = max(batch, (o.N+maxTrainGaps-1)/maxTrainGaps)
	}
	return v.Prober.Send(v.RunCtx, orders, trainGap, batch)
}

// An Observation is an overlay, or its removal, that is being verified.
type Observation struct {
	overlay link.Matrix
	probed  chan struct{} // closed when the first probes have reached the links
	once    sync.Once
	closed  atomic.Int64 // when the links may have changed, on the run's clock; 0: they have not
}

func newObservation(overlay link.Matrix) *Observation {
	return &Observation{overlay: overlay, probed: make(chan struct{})}
}

// markProbed records that the probes have reached the links, which may change from now on.
func (o *Observation) markProbed() { o.once.Do(func() { close(o.probed) }) }

// Close waits until the probes have reached the links, which takes a few milliseconds. The caller may then change the
// links again. Close waits for at most maxProbeWait, and does nothing if o is nil.
func (o *Observation) Close(ctx context.Context, c clock.Clock) {
	if o == nil {
		return
	}
	t := time.NewTimer(maxProbeWait)
	defer t.Stop()
	select {
	case <-o.probed:
	case <-t.C:
	case <-ctx.Done():
	}
	o.closed.CompareAndSwap(0, int64(c.Now()))
}

// validUntil returns the time until which the links were as observed.
func (o *Observation) validUntil() time.Duration {
	if at := o.closed.Load(); at != 0 {
		return time.Duration(at)
	}
	return math.MaxInt64
}

// AwaitHeals waits until earlier heals have been observed on the links that the overlay is about to change.
func (v *Verifier) AwaitHeals(ctx context.Context, overlay link.Matrix) {
	if v == nil {
		return
	}
	v.mu.Lock()
	heals := slices.Clone(v.heals)
	v.mu.Unlock()
	for _, o := range heals {
		for p := range overlay {
			if _, same := o.overlay[p]; same {
				o.Close(ctx, v.Prober.Clock)
				break
			}
		}
	}
}

// Wait returns when nothing is being verified any more.
func (v *Verifier) Wait() {
	if v != nil {
		v.watching.Wait()
	}
}

// VerifyInjection checks in the background that the overlay is in effect, and records the result under the injection's
// number.
func (v *Verifier) VerifyInjection(injection int, overlay link.Matrix) *Observation {
	if v == nil {
		return nil
	}
	v.countChange(overlay)
	o := newObservation(overlay)
	v.watching.Go(func() {
		defer o.markProbed()
		seen, err := v.observeInjection(overlay, o)
		v.recordResult(injection, history.EndInjected, seen, err)
	})
	return o
}

// VerifyHeal checks in the background that the overlay is gone, and records the result under the injection's number.
func (v *Verifier) VerifyHeal(injection int, overlay link.Matrix) {
	if v == nil {
		return
	}
	v.countChange(overlay)
	o := newObservation(overlay)
	v.mu.Lock()
	v.heals = append(v.heals, o)
	v.mu.Unlock()
	v.watching.Go(func() {
		seen, err := v.observeHeal(o)
		v.mu.Lock()
		v.heals = slices.DeleteFunc(v.heals, func(x *Observation) bool { return x == o })
		v.mu.Unlock()
		o.markProbed()
		v.recordResult(injection, history.EndHealed, seen, err)
	})
}

// recordResult records whether the injection or its heal was verified, unless the run has ended.
func (v *Verifier) recordResult(injection int, end history.End, seen string, err error) {
	switch {
	case v.RunCtx.Err() != nil: // the run has ended
	case errors.Is(err, errTooShort):
		v.Event(history.NewTooShort(injection, end, "links", err.Error()+": "+seen))
	case err != nil:
		v.Event(history.NewUnseen(injection, end, "links", err))
	default:
		v.Event(history.NewVerified(injection, end, "links", seen))
	}
}

// countChange notes that the overlay's paths have changed, for unchangedSince and cutSince.
func (v *Verifier) countChange(overlay link.Matrix) {
	if v == nil {
		return
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	for p, s := range overlay {
		v.changes[p]++
		if s.Cut {
			v.cuts[p]++
		}
	}
}

// A linkSnapshot is the state of the links at one time.
type linkSnapshot struct {
	links   link.Matrix
	changes map[link.Path]int
	cuts    map[link.Path]int
}

func (v *Verifier) snapshot() linkSnapshot {
	v.mu.Lock()
	changes := maps.Clone(v.changes)
	cuts := maps.Clone(v.cuts)
	v.mu.Unlock()
	return linkSnapshot{v.Net.Links(), changes, cuts}
}

// unchangedSince reports whether the path has not changed since m was taken.
func (v *Verifier) unchangedSince(m linkSnapshot, p link.Path) bool {
	v.mu.Lock()
	n := v.changes[p]
	v.mu.Unlock()
	return n == m.changes[p] && v.Net.Links()[p] == m.links[p]
}

// cutSince reports whether the path was cut at any time since m was taken. No other change drops packets that are under
// way.
func (v *Verifier) cutSince(m linkSnapshot, p link.Path) bool {
	isCut := v.Net.Links()[p].Cut // read first: a cut is counted after it begins, and before it ends
	v.mu.Lock()
	defer v.mu.Unlock()
	return isCut || v.cuts[p] != m.cuts[p]
}

// errTooShort means that a later cut dropped all probes of an injection. That says nothing against the links.
var errTooShort = errors.New("too short to tell")

// errTooSoon is the reason why a path could not be verified.
var errTooSoon = errors.New("it could not be verified: other faults changed the same links again too soon")

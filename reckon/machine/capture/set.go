package capture

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/link"
)

// A Set holds the captures under way. The zero value has none; a nil Set never has any. It is safe
// for concurrent use.
type Set struct {
	mu      sync.Mutex
	all     []*Capture
	healing map[link.Path]int // how many heals of the path are under way

	reporting atomic.Bool // of drops
}

// Add adds a capture that has been started; net are the links whose packets it sees.
func (s *Set) Add(k *Capture, net *link.Net) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(s.all, k)
	s.markCuts(net)
}

// Remove removes the capture.
func (s *Set) Remove(k *Capture) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = slices.DeleteFunc(s.all, func(x *Capture) bool { return x == k })
}

// dropsEvery is how often the fabric is asked what it dropped: a capture waits a tenth of a second
// for it.
const dropsEvery = 20 * time.Millisecond

// dropsBound is how long the fabric may take to answer.
const dropsBound = time.Second

// A DropReporter is a fabric that reports which packets it drops; see link.Drop. The kernel's does
// not.
type DropReporter interface {
	// Drops returns the packets dropped since the last call, and how many more there were.
	Drops(ctx context.Context) (drops []link.Drop, more uint64, err error)
}

// ReportDrops passes the packets that the fabric drops on to the captures, until ctx ends. Only the
// first call on a Set does anything.
func (s *Set) ReportDrops(ctx context.Context, r DropReporter) {
	if s.reporting.Swap(true) {
		return
	}
	clock.Every(ctx, dropsEvery, func() { s.PassDrops(r) })
	s.PassDrops(r)
}

// PassDrops passes on what the fabric has dropped since the last call, if there are captures. A
// fabric that no longer answers ends the run elsewhere. The fabric is asked even when the run has
// ended, because it reports each drop only once.
func (s *Set) PassDrops(r DropReporter) {
	ctx, cancel := context.WithTimeout(context.Background(), dropsBound)
	defer cancel()
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.all) == 0 {
		return
	}
	drops, more, err := r.Drops(ctx)
	if err != nil {
		return
	}
	now := time.Now()
	for _, k := range s.all {
		k.Drops(drops)
		if more > 0 {
			k.Note(now, fmt.Sprintf("the links dropped %d more packets than can be marked", more))
		}
	}
}

// Event adds the event to the captures, if it means something to a reader of packets.
func (s *Set) Event(e history.Event, at time.Time) {
	text := caption(e)
	if text == "" {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, k := range s.all {
		k.Note(at, text)
	}
}

// Degraded marks the paths that are cut, after an overlay took effect.
func (s *Set) Degraded(net *link.Net) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.markCuts(net)
}

// Healed calls heal, which removes the overlay. Until that returns it is not known whether a packet
// on its paths is still dropped, so none is marked as dropped.
func (s *Set) Healed(net *link.Net, overlay link.Matrix, heal func() error) error {
	if s == nil {
		return heal()
	}
	s.mark(net, overlay, +1)
	defer s.mark(net, overlay, -1)
	return heal()
}

func (s *Set) mark(net *link.Net, overlay link.Matrix, n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.healing == nil {
		s.healing = map[link.Path]int{}
	}
	for p := range overlay {
		if s.healing[p] += n; s.healing[p] == 0 {
			delete(s.healing, p)
		}
	}
	s.markCuts(net)
}

// markCuts marks the paths that are certainly cut. The caller holds mu.
func (s *Set) markCuts(net *link.Net) {
	if len(s.all) == 0 {
		return
	}
	var cut []link.Path
	for p, shape := range net.Links() {
		if shape.Cut && s.healing[p] == 0 {
			cut = append(cut, p)
		}
	}
	now := time.Now()
	for _, k := range s.all {
		k.Cut(now, cut)
	}
}

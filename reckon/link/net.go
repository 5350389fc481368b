package link

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"
)

// A Net is a fabric with its baseline and the overlays in effect. It is safe for concurrent use.
type Net struct {
	fabric   Fabric
	baseline Matrix

	mu       sync.Mutex
	overlays []*overlay    // in the order in which they were applied
	stale    map[Path]bool // the paths on which the fabric still has an overlay that was removed
}

type overlay struct{ m Matrix }

// NewNet applies the baseline to the fabric.
func NewNet(ctx context.Context, f Fabric, baseline Matrix) (*Net, error) {
	if err := baseline.Validate(); err != nil {
		return nil, err
	}
	if err := f.Apply(ctx, baseline); err != nil {
		return nil, fmt.Errorf("apply the baseline: %w", err)
	}
	return &Net{fabric: f, baseline: maps.Clone(baseline), stale: map[Path]bool{}}, nil
}

// Degrade applies the overlay to the links and returns once it is in effect. heal removes it; after
// a success, further calls do nothing.
func (n *Net) Degrade(ctx context.Context, m Matrix) (heal func(context.Context) error, err error) {
	if err := m.Validate(); err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	o := &overlay{maps.Clone(m)}
	n.overlays = append(n.overlays, o)
	if _, err := n.currentShapes(o.m); err != nil {
		n.remove(o)
		return nil, err
	}
	if err := n.refresh(ctx, o.m); err != nil {
		n.remove(o)
		return nil, errors.Join(err, n.restore(ctx, o.m))
	}
	return func(ctx context.Context) error { return n.heal(ctx, o) }, nil
}

// heal removes the overlay. In a handover, the fabric keeps it until the next overlay is applied to the same paths.
func (n *Net) heal(ctx context.Context, o *overlay) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if slices.Contains(n.overlays, o) {
		n.remove(o)
		for p := range o.m {
			n.stale[p] = true
		}
	}
	later := func(ctx context.Context) error {
		n.mu.Lock()
		defer n.mu.Unlock()
		return n.refreshStale(ctx, o.m)
	}
	if deferToHandover(ctx, later) {
		return nil
	}
	return n.refreshStale(ctx, o.m) // calling heal again retries
}

// refreshStale refreshes those of the paths that are stale.
func (n *Net) refreshStale(ctx context.Context, paths Matrix) error {
	stale := maps.Clone(paths)
	maps.DeleteFunc(stale, func(p Path, _ Shape) bool { return !n.stale[p] })
	if len(stale) == 0 {
		return nil
	}
	return n.refresh(ctx, stale)
}

// restoreTimeout bounds the attempt to undo a failed change.
const restoreTimeout = 2 * time.Second

// restore refreshes the fabric again after a refresh has failed. The fabric may have applied the failed change without
// confirming it in time.
func (n *Net) restore(ctx context.Context, changed Matrix) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), restoreTimeout)
	defer cancel()
	if err := n.refresh(ctx, changed); err != nil {
		return fmt.Errorf("restore the links: %w", err)
	}
	return nil
}

// Links returns what the links do now: the baseline with every overlay applied.
func (n *Net) Links() Matrix {
	n.mu.Lock()
	defer n.mu.Unlock()
	m, err := n.compose()
	if err != nil { // impossible: Degrade refused it
		panic(err)
	}
	return m
}

// refresh gives the fabric the present shape of every path in changed.
func (n *Net) refresh(ctx context.Context, changed Matrix) error {
	diff, err := n.currentShapes(changed)
	if err != nil {
		return err
	}
	if err := n.fabric.Apply(ctx, diff); err != nil {
		return err
	}
	for p := range diff {
		delete(n.stale, p)
	}
	return nil
}

// currentShapes returns the current shape of each path in the matrix, or the zero shape if nothing impairs it.
func (n *Net) currentShapes(paths Matrix) (Matrix, error) {
	m := make(Matrix, len(paths))
	for _, p := range paths.Paths() { // in order, so that an error always names the same path
		s := n.baseline[p]
		for _, o := range n.overlays {
			over, ok := o.m[p]
			if !ok {
				continue
			}
			var err error
			if s, err = s.Then(over); err != nil {
				return nil, fmt.Errorf("path %s: %w", p, err)
			}
		}
		m[p] = s
	}
	return m, nil
}

// compose returns the baseline with every overlay applied. The caller holds mu.
func (n *Net) compose() (Matrix, error) {
	m := maps.Clone(n.baseline)
	for _, o := range n.overlays {
		var err error
		if m, err = m.Then(o.m); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// remove removes the overlay from the list, if it is there.
func (n *Net) remove(o *overlay) {
	n.overlays = slices.DeleteFunc(n.overlays, func(x *overlay) bool { return x == o })
}

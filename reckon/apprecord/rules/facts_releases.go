package rules

import (
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// releases are the holdings that the application itself has given up before the first fault, and not acquired again
// by then. A single run does not expect them back. A drill learns of them from its control instead.
type releases struct {
	isFinal bool // a fault has begun
	all     map[releasedHolding]releaseRequest
	// recentKeys are the leased keys of the last snapshots. One may show a deletion before the trace does.
	recentKeys map[string]leasedKey
}

type releasedHolding struct {
	holding
	kind  kind
	level int
}

type releaseRequest struct {
	instance string // that sent the request
	at       time.Duration
}

func newReleases() releases {
	return releases{all: map[releasedHolding]releaseRequest{}, recentKeys: map[string]leasedKey{}}
}

func (t tenure) asReleased() releasedHolding { return releasedHolding{t.holding, t.kind, t.level} }

// followReleases notes an input, before the tracker applies it.
func (t *Tracker) followReleases(in Input) {
	r := &t.releases
	if r.isFinal || t.Config.Mode != apprecord.SingleRun {
		return
	}
	switch in.Kind {
	case apprecord.BaselineNoted:
		r.isFinal = !in.NoFault
	case apprecord.InstanceExited: // a process closes its watches when it exits, and may revoke its leases
		maps.DeleteFunc(r.all, func(_ releasedHolding, x releaseRequest) bool {
			return x.instance == in.Instance && in.At-x.at <= maxPause
		})
	case apprecord.EntryRead:
		t.followReleasingEntry(in)
	}
}

func (t *Tracker) followReleasingEntry(in Input) {
	r := &t.releases
	e := in.Entry
	switch e.Kind {
	case apprecord.Released:
		for name, k := range r.recentKeys {
			if k.lease == e.Lease || e.Range.Contains(name) {
				r.all[k.asReleased()] = releaseRequest{in.Instance, in.At}
			}
		}
	case apprecord.WatchClosed:
		if h, isOpen := t.watches[watchKey{in.Node, e.Watch}]; isOpen && e.Refusal == "" {
			r.all[releasedHolding{h, watchKind(h.keys), t.ranges[h].open - 1}] = releaseRequest{in.Instance, in.At}
		}
	case apprecord.WatchOpened:
		opened := releasedHolding{holding: holding{in.Instance, e.Range}, kind: watchKind(e.Range)}
		if watched := t.ranges[opened.holding]; watched != nil {
			opened.level = watched.open
		}
		delete(r.all, opened)
	}
}

// followReleasedKeys notes the leased keys of a snapshot that began at from.
func (t *Tracker) followReleasedKeys(from time.Duration) {
	r := &t.releases
	if r.isFinal || t.Config.Mode != apprecord.SingleRun {
		return
	}
	maps.DeleteFunc(r.recentKeys, func(_ string, k leasedKey) bool { return from-k.until > maxPause })
	maps.Copy(r.recentKeys, t.keys)
	for _, k := range t.keys {
		if !k.unseen && r.all[k.asReleased()].at < from {
			delete(r.all, k.asReleased())
		}
	}
}

func (t *Tracker) isReleased(e expectedHolding) bool {
	_, released := t.releases.all[e.asReleased()]
	return released
}

// expectedBack returns the baseline's holdings, except those that were released.
func (t *Tracker) expectedBack() []expectedHolding {
	return slices.DeleteFunc(slices.Clone(t.baseline.expected), t.isReleased)
}

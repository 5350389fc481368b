package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// The code in links*.go changes the links between the hosts for faults, and verifies each change. It applies and
// removes overlays, resets connections, takes interfaces down, and records when. With probes and the fabric's counters
// it verifies the links before the load, and whenever an overlay is applied or removed: a cut that lets packets through
// would make a faulty run look healthy.
//
// Package link works out what probes of a path may measure.

// An Injection is the fault injection for which the links are changed. In a run, it is a cluster.View.
type Injection interface {
	Number() int
	// Begin notes that the injection is about to act.
	Begin()
	// Record records an event of the injection.
	Record(history.Event)
	// Verified records that the injection or its heal was observed. subject is "" for the links.
	Verified(end history.End, subject, seen string)
	// Enter records in the ledger what the injection did, and returns the function that undoes it.
	Enter(what string, undo func(context.Context) error) func(context.Context) error
}

// LinksConfig has what Links need from the run.
type LinksConfig struct {
	Clock    clock.Clock
	Net      *link.Net
	Verifier *Verifier    // nil in a session at the prompt
	Packets  *capture.Set // marks packets sent into cuts; nil if nothing is captured
	Hosts    map[string]*host.Host
	Used     []string    // the hosts that are members or clients
	Downs    *host.Holds // takes interfaces down and brings them up again
}

// Links applies faults to the links between the hosts.
type Links struct{ LinksConfig }

// NewLinks returns the links.
func NewLinks(c LinksConfig) *Links { return &Links{c} }

// Cut cuts the paths for the injection in the given mode, and Matrix shows them as cut in every mode.
func (l *Links) Cut(
	ctx context.Context, s Injection, paths []link.Path, mode reckon.CutMode,
) (func(context.Context) error, error) {
	overlay := link.CutPaths(paths...)
	switch mode {
	case reckon.Drop:
		return l.applyOverlay(ctx, s, overlay, extraActions{})
	case reckon.Reset:
		return l.applyOverlay(ctx, s, overlay, extraActions{reset: true})
	case reckon.LinkDown:
		name, err := l.isolatedHost(overlay)
		if err != nil {
			return nil, err
		}
		return l.applyOverlay(ctx, s, l.isolationOverlay(name), extraActions{down: l.Hosts[name]})
	}
	return nil, fmt.Errorf("cut by %s: not known", mode)
}

// extraActions are what a cut does besides dropping packets.
type extraActions struct {
	reset bool       // reset the connections on the cut paths
	down  *host.Host // take this host's interface down; nil for none
}

// Degrade applies the overlay for the injection, and returns a function that removes it.
func (l *Links) Degrade(ctx context.Context, s Injection, overlay link.Matrix) (func(context.Context) error, error) {
	return l.applyOverlay(ctx, s, overlay, extraActions{})
}

// Matrix returns what the links do at present.
func (l *Links) Matrix() link.Matrix { return l.Net.Links() }

// applyOverlay applies the overlay and the extra actions, records when they took effect, and returns a function that
// undoes both. The injection and its heal are verified in the background.
func (l *Links) applyOverlay(
	ctx context.Context, s Injection, overlay link.Matrix, extra extraActions,
) (func(context.Context) error, error) {
	l.Verifier.AwaitHeals(ctx, overlay)
	if ctx.Err() != nil { // the fabric would apply the overlay before it notices
		return nil, context.Cause(ctx)
	}
	s.Begin()
	heal, err := l.Net.Degrade(ctx, overlay)
	if err != nil {
		l.Verifier.countChange(overlay) // it may have been in effect for a moment, and have dropped probes
		return nil, err
	}
	l.Packets.Degraded(l.Net) // before connections are reset, whose last packets are lost too
	seen := ""
	switch {
	case extra.reset:
		seen, err = l.reset(overlay)
	case extra.down != nil:
		seen, err = l.Downs.Down(extra.down)
	}
	if err != nil {
		l.Verifier.countChange(overlay)
		undo := func() error { return heal(context.WithoutCancel(ctx)) }
		return nil, errors.Join(err, l.Packets.Healed(l.Net, overlay, undo))
	}
	s.Record(history.NewDegraded(s.Number(), overlay.Layers(), overlay.String()))
	if seen != "" {
		s.Verified(history.EndInjected, "", seen)
	}
	observation := l.Verifier.VerifyInjection(s.Number(), overlay)
	return s.Enter(strings.ReplaceAll(overlay.String(), "\n", "; "), func(ctx context.Context) error {
		observation.Close(ctx, l.Clock)
		return l.heal(ctx, s, overlay, &extra, heal)
	}), nil
}

// heal undoes the extra actions, only once, and removes the overlay. It may be called again after a failure.
func (l *Links) heal(
	ctx context.Context, s Injection, overlay link.Matrix, extra *extraActions, remove func(context.Context) error,
) error {
	seen := ""
	err := l.Packets.Healed(l.Net, overlay, func() (err error) {
		if extra.down != nil {
			if seen, err = l.Downs.Up(extra.down); err != nil {
				return err
			}
			extra.down = nil
		}
		return remove(ctx)
	})
	if err != nil {
		return err
	}
	s.Record(history.NewRestored(s.Number(), overlay.Layers(), overlay.String()))
	if seen != "" {
		s.Verified(history.EndHealed, "", seen)
	}
	link.AfterHandover(ctx, func() { l.Verifier.VerifyHeal(s.Number(), overlay) })
	return nil
}

// resetTries limits the attempts to reset a host's connections. One attempt may miss a connection that was about to be
// accepted.
const resetTries = 5

// reset ends every connection that uses the overlay's paths, at both ends: the RST that one end
// sends would not reach the other. No new connection can be made meanwhile, because the paths are
// cut already.
func (l *Links) reset(overlay link.Matrix) (seen string, err error) {
	peers := map[string][]netip.Addr{}
	for p := range overlay {
		for _, q := range []link.Path{p, p.Back()} {
			if l.Hosts[q.From] == nil || l.Hosts[q.To] == nil {
				return "", fmt.Errorf("reset the connections on %s: there is no such path", p)
			}
			if a := l.Hosts[q.To].Port().Addr; !slices.Contains(peers[q.From], a) {
				peers[q.From] = append(peers[q.From], a)
			}
		}
	}
	ends := make([]int, len(peers))
	var g errgroup.Group
	for i, name := range slices.Collect(maps.Keys(peers)) {
		g.Go(func() error {
			var left int
			for range resetTries {
				n, err := l.Hosts[name].Reset(peers[name]...)
				ends[i] += n
				if err != nil {
					return err
				}
				left, err = l.Hosts[name].Connections(peers[name]...)
				if err != nil || left == 0 {
					return err
				}
			}
			return fmt.Errorf("%d connections of %s are left after %d resets", left, name, resetTries)
		})
	}
	if err := g.Wait(); err != nil {
		return "", err
	}
	total := 0
	for _, n := range ends {
		total += n
	}
	return fmt.Sprintf("%d ends of connections were reset at %d hosts, and none is left", total, len(peers)), nil
}

// isolatedHost returns the host that the overlay isolates. The overlay must cut every used path from and to that host,
// and no other.
func (l *Links) isolatedHost(overlay link.Matrix) (string, error) {
	for _, name := range l.Used {
		connected := func(other string) bool {
			there := link.Path{From: name, To: other}
			bothCut := overlay[there].Cut && overlay[there.Back()].Cut
			return other != name && !bothCut
		}
		unrelated := func(p link.Path) bool { return p.From != name && p.To != name }
		if !slices.ContainsFunc(l.Used, connected) && !slices.ContainsFunc(overlay.Paths(), unrelated) {
			return name, nil
		}
	}
	return "", fmt.Errorf("%s must cut all paths to and from exactly one host, "+
		"because each host has one interface", reckon.LinkDown)
}

// isolationOverlay returns an overlay that cuts every path from and to the host.
func (l *Links) isolationOverlay(name string) link.Matrix {
	overlay := link.Matrix{}
	for other := range l.Hosts {
		if other != name {
			path := link.Path{From: name, To: other}
			overlay[path] = link.Shape{Cut: true}
			overlay[path.Back()] = link.Shape{Cut: true}
		}
	}
	return overlay
}

package cluster

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"

	"github.com/reckon-bench/reckon/reckon/lib/clock"
)

// observeInjection probes three kinds of path. On cut paths, nothing may arrive and the fabric must count every probe.
// Degraded paths must match the plan. Paths next to cut ones must still pass probes. The fault may be healed as soon as
// the links have accepted the first probes.
func (v *Verifier) observeInjection(overlay link.Matrix, s *Observation) (seen string, err error) {
	cut, degraded := link.ProbeVerified(overlay)
	for range verifyTries {
		if seen, err = v.probeOnce(overlay, cut, degraded, s); !errors.Is(err, errTooSoon) {
			break
		}
		cut = nil // cuts need no second probe: no overlay can undo them
	}
	return seen, err
}

// probeOnce probes the paths once and returns what was observed.
func (v *Verifier) probeOnce(overlay link.Matrix, cut, degraded []link.Path, s *Observation) (string, error) {
	before, err := v.Fabric.Counters(v.RunCtx)
	if err != nil {
		return "", err
	}
	m := v.snapshot()
	if s.closed.Load() != 0 {
		return "", errTooSoon
	}
	var neighbours []link.Path
	if len(cut) > 0 {
		neighbours = v.neighbours(overlay, cut, m.links)
	}
	down := v.Downs.Held()
	orders := v.orders(m, cut, degraded, neighbours)
	all, err := v.send(append(orders, oversizeOrders(m, degraded)...))
	if err != nil {
		return "", err
	}
	defer v.Prober.Forget(all)
	trains := all[:len(orders)]
	large := all[len(orders):]
	maps.Copy(down, v.Downs.Held()) // in case another injection took one down just now
	cuts := trains[:len(cut)]
	uncut := trains[len(cut):]
	degradedTrains := uncut[:len(degraded)]
	controls := uncut[len(degraded):]
	if err := v.awaitCutCounted(before, connectedTrains(cuts, down)); err != nil {
		return "", err
	}
	if err := v.awaitAccepted(before, slices.Concat(degradedTrains, large)); err != nil {
		return "", err
	}
	unchanged := v.unchangedFor(m, all)
	// If every degraded path has changed, they are probed again, and the links must not change until then.
	isUnchanged := func(t *Train) bool { return unchanged[t] }
	if len(degradedTrains) == 0 || slices.ContainsFunc(degradedTrains, isUnchanged) {
		s.markProbed()
	}
	timeout := func(t *Train) time.Duration { return v.trainTimeout(m, t) }
	done := func(t *Train) bool {
		if slices.Contains(degradedTrains, t) {
			return t.Whole() || !unchanged[t]
		}
		return slices.Contains(controls, t) && t.Reached()
	}
	err = v.Prober.Await(v.RunCtx, trains, timeout, done)
	if err != nil {
		return "", err
	}
	cutSeen, err := v.checkNoneArrived(cuts, down, s.validUntil())
	if err != nil {
		return "", err
	}
	degradedSeen, err := v.matchesPlan(m, degradedTrains, unchanged)
	if err != nil {
		return "", err
	}
	largeSeen, err := v.checkOversizeDropped(m, large, unchanged)
	if err != nil {
		return "", err
	}
	controlsSeen, err := v.checkControlsPass(m, controls, unchanged)
	if err == nil && len(cuts) == 0 && v.lostAllToCuts(m, degradedTrains) {
		err = errTooShort
	}
	findings := []string{cutSeen, degradedSeen, largeSeen, controlsSeen}
	return strings.Join(slices.DeleteFunc(findings, func(s string) bool { return s == "" }), "; "), err
}

// lostAllToCuts reports whether no probe of the trains arrived, and a later cut may be the reason.
func (v *Verifier) lostAllToCuts(m linkSnapshot, trains []*Train) bool {
	hasArrivals := func(t *Train) bool {
		_, delays := v.Prober.Delays(t)
		return len(delays) > 0
	}
	wasCutLater := func(t *Train) bool { return !m.links[t.Path].Cut && v.cutSince(m, t.Path) }
	return !slices.ContainsFunc(trains, hasArrivals) && slices.ContainsFunc(trains, wasCutLater)
}

// cutProbes is how many probes are sent on a path that lets none through.
const cutProbes = 5

// orders returns the probes to send on cut, degraded and neighbouring paths, in that order.
func (v *Verifier) orders(m linkSnapshot, cut, degraded, neighbours []link.Path) (orders []Order) {
	for _, p := range cut {
		orders = append(orders, Order{Path: p, N: cutProbes})
	}
	for _, p := range degraded {
		orders = append(orders, Order{Path: p, N: probesToMeasure(m.links[p])})
	}
	for _, p := range neighbours {
		orders = append(orders, Order{Path: p, N: probesToPass(m.links[p])})
	}
	return orders
}

// unchangedFor reports for each train whether its path is unchanged since m. It is called just after the links have
// accepted the packets. Later changes do not affect these packets, unless they cut the path.
func (v *Verifier) unchangedFor(m linkSnapshot, trains []*Train) map[*Train]bool {
	unchanged := map[*Train]bool{}
	for _, t := range trains {
		unchanged[t] = v.unchangedSince(m, t.Path)
	}
	return unchanged
}

// trainTimeout returns how long to wait for a train after its last probe.
func (v *Verifier) trainTimeout(m linkSnapshot, t *Train) time.Duration {
	s := m.links[t.Path]
	if s.Cut { // nothing should arrive; if packets do, they arrive as on the uncut path
		return link.ProbeLatest(s) + v.Slack + patienceLossy
	}
	return patience(s, t.Sent(), v.Slack)
}

// neighbours returns paths from or to the hosts of cut paths that must still pass.
func (v *Verifier) neighbours(overlay link.Matrix, cut []link.Path, links link.Matrix) (ps []link.Path) {
	touched := map[string]bool{}
	for _, p := range cut {
		touched[p.From] = true
		touched[p.To] = true
	}
	hosts := v.Prober.Hosts()
	for _, from := range hosts {
		for _, to := range hosts {
			p := link.Path{From: from, To: to}
			passes := !links[p].Cut && link.ProbeIndependentLoss(links[p])
			adjacent := from != to && (touched[from] || touched[to])
			if _, inOverlay := overlay[p]; !inOverlay && adjacent && passes {
				ps = append(ps, p)
			}
		}
	}
	return link.ProbeSpread(ps, controlPaths)
}

// probesToMeasure returns how many probes it takes to measure a path of shape s.
func probesToMeasure(s link.Shape) int {
	if link.ProbeSurvives(s) == 1 {
		return link.ProbePackets
	}
	return max(link.ProbeEnough(1-link.ProbeSurvives(s)), link.ProbePackets)
}

// probesToPass returns how many probes it takes to show that a path of shape s lets packets through.
func probesToPass(s link.Shape) int { return link.ProbeEnough(link.ProbeSurvives(s)) }

// connectedTrains returns the trains whose path has both ends up. A kernel fabric drops packets to a host that is down
// before it counts them, because the link has no carrier.
func connectedTrains(trains []*Train, down map[string]bool) []*Train {
	return slices.DeleteFunc(slices.Clone(trains), func(t *Train) bool { return down[t.Path.From] || down[t.Path.To] })
}

// awaitCutCounted waits a bounded time until the fabric has counted all packets of the trains as cut.
func (v *Verifier) awaitCutCounted(before map[link.Path]link.Counters, trains []*Train) error {
	t, now, err := v.pollCounters(trains, func(t *Train, now link.Counters) bool {
		return now.Cut >= before[t.Path].Cut+v.packetsSent(t)
	})
	if t == nil || err != nil {
		return err
	}
	return fmt.Errorf("the links counted %d packets as cut on %s, where %d probes were sent",
		now.Cut-before[t.Path].Cut, t.Path, v.packetsSent(t))
}

// awaitAccepted waits a bounded time until the fabric has accepted as many packets on each path as its trains have.
// Missing packets are not an error here, because they show when arrivals are counted.
func (v *Verifier) awaitAccepted(before map[link.Path]link.Counters, trains []*Train) error {
	sent := map[link.Path]uint64{}
	for _, t := range trains {
		sent[t.Path] += v.packetsSent(t)
	}
	_, _, err := v.pollCounters(trains, func(t *Train, now link.Counters) bool {
		return now.Packets >= before[t.Path].Packets+sent[t.Path]
	})
	return err
}

// packetsSent returns how many of the train's packets left their host.
func (v *Verifier) packetsSent(t *Train) uint64 {
	sent, _ := v.Prober.Delays(t)
	return uint64(sent - v.Prober.Refusals(t))
}

// pollCounters polls the fabric's counters until they satisfy ok for every train. After a bounded time it
// returns the first train for which they do not.
func (v *Verifier) pollCounters(trains []*Train, ok func(*Train, link.Counters) bool) (*Train, link.Counters, error) {
	for end := time.Now().Add(v.Slack + time.Second); len(trains) > 0; {
		now, err := v.Fabric.Counters(v.RunCtx)
		if err != nil {
			return nil, link.Counters{}, err
		}
		i := slices.IndexFunc(trains, func(t *Train) bool { return !ok(t, now[t.Path]) })
		if i < 0 {
			break
		}
		if time.Now().After(end) {
			return trains[i], now[trains[i].Path], nil
		}
		if err := clock.Sleep(v.RunCtx, counterInterval); err != nil {
			return nil, link.Counters{}, err
		}
	}
	return nil, link.Counters{}, nil
}

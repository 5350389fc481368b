package cluster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

// observeHeal probes the overlay's paths until each has passed a probe, matches the plan, or is cut by another fault.
// It tries at most verifyTries times.
func (v *Verifier) observeHeal(s *Observation) (string, error) {
	overlay := s.overlay
	cut, degraded := link.ProbeVerified(overlay)
	remaining := slices.Concat(cut, degraded)
	var findings []string
	for range verifyTries {
		seen, unseen, err := v.probeHealed(remaining, s)
		if err != nil {
			return "", err
		}
		if seen != "" {
			findings = append(findings, seen)
		}
		if remaining = unseen; len(remaining) == 0 {
			return strings.Join(findings, "; "), nil
		}
	}
	if len(findings) == 0 {
		return "", errTooSoon
	}
	return fmt.Sprintf("%s; %d paths changed again before they could be probed",
		strings.Join(findings, "; "), len(remaining)), nil
}

// probeHealed probes once, and returns the paths on which the heal is not certain yet.
func (v *Verifier) probeHealed(paths []link.Path, s *Observation) (seen string, unseen []link.Path, err error) {
	overlay := s.overlay
	m := v.snapshot() // read first: another injection may have cut a path since
	before, err := v.Fabric.Counters(v.RunCtx)
	if err != nil {
		return "", nil, err
	}
	uncut := slices.DeleteFunc(slices.Clone(paths), func(p link.Path) bool { return m.links[p].Cut })
	stillCut := len(paths) - len(uncut)
	cut, degraded := link.ProbeVerified(overlay)
	onlyUncut := func(ps []link.Path) []link.Path {
		return slices.DeleteFunc(ps, func(p link.Path) bool { return !slices.Contains(uncut, p) })
	}
	orders := v.orders(m, nil, onlyUncut(degraded), onlyUncut(cut))
	all, err := v.send(append(orders, healedMTUOrders(m, overlay, onlyUncut(degraded))...))
	if err != nil {
		return "", nil, err
	}
	defer v.Prober.Forget(all)
	trains := all[:len(orders)]
	large := all[len(orders):]
	if err := v.awaitAccepted(before, all); err != nil {
		return "", nil, err
	}
	after, err := v.Fabric.Counters(v.RunCtx)
	if err != nil {
		return "", nil, err
	}
	round := healRound{overlay: overlay, before: before, after: after, unchanged: v.unchangedFor(m, all)}
	s.markProbed()
	if err := round.checkNothingCut(trains); err != nil {
		return "", nil, err
	}
	timeout := func(t *Train) time.Duration { return v.trainTimeout(m, t) }
	if err := v.Prober.Await(v.RunCtx, all, timeout, round.hasEnoughProbes); err != nil {
		return "", nil, err
	}
	largeSeen, err := v.checkLargePass(m, large, round.unchanged)
	if err != nil {
		return "", nil, err
	}
	var passed, maybeCut []*Train
	for _, t := range trains {
		_, delays := v.Prober.Delays(t)
		switch ok, err := v.isHealed(m, t, overlay[t.Path].Cut, round.enteredUncut(t), round.unchanged); {
		case err != nil:
			return "", nil, err
		case !ok:
			unseen = append(unseen, t.Path)
		case len(delays) > 0 || !v.cutSince(m, t.Path):
			passed = append(passed, t)
		default:
			maybeCut = append(maybeCut, t)
		}
	}
	return healedText(passed, maybeCut, stillCut, largeSeen), unseen, nil
}

// A healRound is what the links counted while one round of probes entered them.
type healRound struct {
	overlay       link.Matrix // the one that was healed
	before, after map[link.Path]link.Counters
	unchanged     map[*Train]bool // no injection changed the train's path in between
}

// checkNothingCut returns an error if a path whose cut was healed still dropped packets.
func (r healRound) checkNothingCut(trains []*Train) error {
	for _, t := range trains {
		mustPass := r.overlay[t.Path].Cut && r.unchanged[t]
		dropped := r.after[t.Path].Cut - r.before[t.Path].Cut
		if mustPass && dropped > 0 {
			return fmt.Errorf("%d packets were cut on %s, which is no longer cut", dropped, t.Path)
		}
	}
	return nil
}

// enteredUncut reports whether the train's probes entered the link uncut, although it may be cut now.
func (r healRound) enteredUncut(t *Train) bool {
	before := r.before[t.Path]
	after := r.after[t.Path]
	onlyPassed := after.Cut == before.Cut && after.Packets > before.Packets
	return r.unchanged[t] && onlyPassed
}

// hasEnoughProbes reports whether enough of the train has arrived to judge its path.
func (r healRound) hasEnoughProbes(t *Train) bool {
	oneSuffices := r.overlay[t.Path].Cut || t.Size > 0
	return t.Whole() || (oneSuffices && t.Reached())
}

// isHealed reports whether the train shows that its path is as planned again; false means that this
// is not certain.
func (v *Verifier) isHealed(m linkSnapshot, t *Train, wasCut, entered bool, unchanged map[*Train]bool) (bool, error) {
	sent, delays := v.Prober.Delays(t)
	if !wasCut {
		_, err := v.matchesPlan(m, []*Train{t}, unchanged)
		if errors.Is(err, errTooSoon) {
			return false, nil
		}
		return err == nil, err
	}
	switch {
	case len(delays) > 0, v.cutSince(m, t.Path) && entered: // the next cut dropped packets on their way
		return true, nil
	case v.cutSince(m, t.Path), !unchanged[t]:
		return false, nil
	}
	return false, fmt.Errorf("none of %d probes came through %s, which is no longer cut", sent, t.Path)
}

// healedText describes the observations of probeHealed.
func healedText(passed, maybeCut []*Train, stillCut int, largeSeen string) string {
	var findings []string
	if largeSeen != "" {
		findings = append(findings, largeSeen)
	}
	if len(passed) > 0 {
		findings = append(findings, "probes pass "+pathList(passed))
	}
	if len(maybeCut) > 0 {
		findings = append(findings,
			"probes were sent on "+pathList(maybeCut)+", and may have been taken by a later cut")
	}
	if stillCut > 0 {
		findings = append(findings, fmt.Sprintf("%d paths are still cut by another fault", stillCut))
	}
	return strings.Join(findings, "; ")
}

package links

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/expect"
	"github.com/reckon-bench/reckon/reckon/link"
)

// observeHeal probes the overlay's paths until each has passed a probe, matches the plan, or is cut by another fault.
// It tries at most verifyTries times.
func (v *Verifier) observeHeal(s *Observation) (string, error) {
	overlay := s.overlay
	cut, degraded := expect.Verified(overlay)
	left := slices.Concat(cut, degraded)
	var said []string
	for range verifyTries {
		seen, unseen, err := v.probeHealed(left, s)
		if err != nil {
			return "", err
		}
		if seen != "" {
			said = append(said, seen)
		}
		if left = unseen; len(left) == 0 {
			return strings.Join(said, "; "), nil
		}
	}
	if len(said) == 0 {
		return "", errTooSoon
	}
	return fmt.Sprintf("%s; %d paths changed again before they could be probed", strings.Join(said, "; "), len(left)), nil
}

// probeHealed probes once, and returns the paths on which the heal is not certain yet.
func (v *Verifier) probeHealed(paths []link.Path, s *Observation) (seen string, unseen []link.Path, err error) {
	overlay := s.overlay
	m := v.snapshot() // read first: another injection may have cut a path since
	before, err := v.Fabric.Counters(v.Life)
	if err != nil {
		return "", nil, err
	}
	left := slices.DeleteFunc(slices.Clone(paths), func(p link.Path) bool { return m.links[p].Cut })
	held := len(paths) - len(left)
	cut, degraded := expect.Verified(overlay)
	mine := func(ps []link.Path) []link.Path {
		return slices.DeleteFunc(ps, func(p link.Path) bool { return !slices.Contains(left, p) })
	}
	orders := v.orders(m, nil, mine(degraded), mine(cut))
	all, err := v.Prober.Send(v.Life, append(orders, healedMTUOrders(m, overlay, mine(degraded))...), trainGap)
	if err != nil {
		return "", nil, err
	}
	defer v.Prober.Forget(all)
	ts, large := all[:len(orders)], all[len(orders):]
	if err := v.awaitAccepted(before, all); err != nil {
		return "", nil, err
	}
	after, err := v.Fabric.Counters(v.Life)
	if err != nil {
		return "", nil, err
	}
	met := v.unchangedFor(m, all)
	s.markProbed()
	for _, t := range ts {
		if n := after[t.Path].Cut - before[t.Path].Cut; n > 0 && met[t] && overlay[t.Path].Cut {
			return "", nil, fmt.Errorf("%d packets were cut on %s, which is no longer cut", n, t.Path)
		}
	}
	entered := func(t *Train) bool { // the probes entered the link uncut, although it may be cut now
		x, y := before[t.Path], after[t.Path]
		return met[t] && y.Cut == x.Cut && y.Packets > x.Packets
	}
	err = v.Prober.Await(v.Life, all, func(t *Train) time.Duration { return v.trainTimeout(m, t) }, func(t *Train) bool {
		return t.Whole() || ((overlay[t.Path].Cut || t.Size > 0) && t.Reached())
	})
	if err != nil {
		return "", nil, err
	}
	whole, err := v.checkLargePass(m, large)
	if err != nil {
		return "", nil, err
	}
	var through, taken []*Train
	for _, t := range ts {
		_, delays := v.Prober.Account(t)
		switch ok, err := v.isHealed(m, t, overlay[t.Path].Cut, entered(t), met); {
		case err != nil:
			return "", nil, err
		case !ok:
			unseen = append(unseen, t.Path)
		case len(delays) > 0 || v.unchangedSince(m, t.Path):
			through = append(through, t)
		default:
			taken = append(taken, t)
		}
	}
	return healedText(through, taken, held, whole), unseen, nil
}

// isHealed reports whether the train shows that its path is as planned again; false means that this
// is not certain.
func (v *Verifier) isHealed(m linkSnapshot, t *Train, wasCut, entered bool, met map[*Train]bool) (bool, error) {
	sent, delays := v.Prober.Account(t)
	if !wasCut {
		_, err := v.matchesPlan(m, []*Train{t}, met)
		if errors.Is(err, errTooSoon) {
			return false, nil
		}
		return err == nil, err
	}
	switch {
	case len(delays) > 0, !v.unchangedSince(m, t.Path) && entered: // the next cut dropped packets on their way
		return true, nil
	case !v.unchangedSince(m, t.Path):
		return false, nil
	}
	return false, fmt.Errorf("none of %d probes came through %s, which is no longer cut", sent, t.Path)
}

func healedText(through, taken []*Train, held int, whole string) string {
	var said []string
	if whole != "" {
		said = append(said, whole)
	}
	if len(through) > 0 {
		said = append(said, "probes pass "+pathList(through))
	}
	if len(taken) > 0 {
		said = append(said, "probes were sent on "+pathList(taken)+", and may have been taken by a later cut")
	}
	if held > 0 {
		said = append(said, fmt.Sprintf("%d paths are still cut by another fault", held))
	}
	return strings.Join(said, "; ")
}

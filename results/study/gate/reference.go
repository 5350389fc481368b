package gate

import (
	"slices"
	"time"
)

// The baseline follows a slow drift, so stretches of nights are tested against a reference: the first good results
// since the last accept, lasting gain or restart. Each night's index passes the reference on to the next.
const referenceSize = 10

// selectReference sets s.reference. It keeps the one that the series last recorded, and fills it up from the baseline.
func (c *comparer) selectReference(s *series, now *result, earlier []*result) {
	if s.advisory {
		return
	}
	for _, started := range s.recordedReference() {
		if started.Before(s.levelSince) {
			continue
		}
		if r := c.usableResult(s, now, earlier, started); r != nil {
			s.reference = append(s.reference, r)
		} else {
			c.note("The test for a slow drift begins again, as its first nights are gone or redefined", now.shortName)
		}
	}
	for _, r := range s.good {
		isLater := len(s.reference) == 0 || r.night.Started.After(latest(s.reference, 1)[0].night.Started)
		if len(s.reference) < referenceSize && isLater && !r.night.Started.Before(s.levelSince) {
			s.reference = append(s.reference, r)
		}
	}
}

// lastAccept returns when the latest accepted night of the current file, or of one of the results, began. An accept
// also covers changes that were too small to be significant, and configurations that had no result in its night.
func (c *comparer) lastAccept(earlier []*result) time.Time {
	for _, n := range slices.Backward(c.earlier) {
		isOfNight := func(r *result) bool { return r.night == n }
		if n.isAccepted() && (n.hasSameFile(c.current) || slices.ContainsFunc(earlier, isOfNight)) {
			return n.Started
		}
	}
	return time.Time{}
}

// recordedReference returns when the nights of the latest recorded reference began. Older releases recorded none.
func (s *series) recordedReference() []time.Time {
	for _, r := range slices.Backward(s.recent) {
		if nights := r.change(s.test).FirstNights; nights != nil {
			return nights
		}
	}
	return nil
}

// usableResult returns the series' view of the result whose night began at that time. It returns nil if that is gone,
// or can no longer be compared.
func (c *comparer) usableResult(s *series, now *result, earlier []*result, started time.Time) *result {
	i := slices.IndexFunc(earlier, func(r *result) bool { return r.night.Started.Equal(started) })
	if i < 0 {
		return nil
	}
	r := earlier[i]
	c.load(r)
	if s.restartReason(r, now) != "" {
		return nil
	}
	r.addValuesOf(s.measure)
	r.dropStarved()
	r = s.view(r)
	if n := len(valuesOf(r.runs, s.measure)); n == 0 || (r.outdated && n < len(r.runs)) {
		return nil
	}
	return r
}

// referenceNights returns when the nights of the reference began.
func (s *series) referenceNights() (started []time.Time) {
	for _, r := range s.reference {
		started = append(started, r.night.Started)
	}
	return started
}

// comparedWith returns the results that decided about the current one.
func (s *series) comparedWith() []*result {
	if s.hasDrifted() {
		return s.stretch.before
	}
	return s.good
}

// untestedReferences returns the nights that hold the references of the series without a result tonight, as their
// configuration may return. It gives up on one that no longer appears in as many nights as a baseline has.
func (c *comparer) untestedReferences() (needed []*night) {
	type key struct {
		configuration, measure string
		leaderHits             bool
	}
	seen := map[key]bool{}
	for _, change := range c.Changes {
		seen[key{change.Configuration, change.MeasureName, change.LeaderHits}] = change.FirstNights != nil
	}
	started := map[int64]bool{}
	for _, n := range slices.Backward(c.earlier[max(0, len(c.earlier)-maxResults):]) {
		for _, change := range n.changes() {
			k := key{change.Configuration, change.MeasureName, change.LeaderHits}
			if seen[k] || change.FirstNights == nil {
				continue
			}
			seen[k] = true
			started[n.Started.UnixNano()] = true
			for _, t := range change.FirstNights {
				started[t.UnixNano()] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(c.earlier), func(n *night) bool { return !started[n.Started.UnixNano()] })
}

package check

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Watchers counts how watch streams were affected when a cluster was rebuilt from older data. A stream resumes at the
// revision after its last event. The store can tell that this revision is from before the rebuild only if it treats it
// as compacted, as it does after a restore with a large enough bump (etcd.io, "Disaster recovery"). Then it must cancel
// the stream. Otherwise the stream waits until the new cluster reaches its revision. That is the administrator's
// choice, and no violation.
type Watchers struct {
	// Open counts the streams that had begun before the cluster was rebuilt.
	Open int `json:"open"`
	// Told counts the open streams that were canceled as compacted, so that their clients start again.
	Told int `json:"told"`
	// Unaware counts the open streams that had seen lost revisions, and were not told.
	Unaware int `json:"unaware"`
	// Missed counts the events of the new cluster that unaware streams never received.
	Missed int `json:"missed_events"`
}

func (w *Watchers) add(s *stream) {
	if !s.sawRebuild {
		return
	}
	w.Open++
	w.Missed += s.missed
	switch {
	case s.unaware:
		w.Unaware++
	case s.toldCompacted:
		w.Told++
	}
}

func (w Watchers) String() string {
	d := fmt.Sprintf("of %d that were open when the cluster was rebuilt, %d had to start again", w.Open, w.Told)
	if w.Unaware > 0 {
		d += fmt.Sprintf(", and %d went on unaware from a revision that was lost and missed %s",
			w.Unaware, count(w.Missed, "event"))
	}
	return d
}

// horizon returns the last revision up to which the change log describes the cluster that the stream currently watches.
func (s *stream) horizon() int64 {
	last := s.w.last
	for _, e := range s.salvages {
		last = min(last, e.Salvaged())
	}
	return last
}

// passSalvages applies the cluster rebuilds that preceded the notice. It describes the violation if the stream
// continued without being told that a restore had compacted its revisions, and returns "" otherwise.
func (s *stream) passSalvages(n *history.Notice) (problem string) {
	for ; len(s.salvages) > 0 && s.salvages[0].At < n.At; s.salvages = s.salvages[1:] {
		s.applySalvage(s.salvages[0])
	}
	switch {
	case s.compactedBelow == 0:
	case n.Kind == history.WatchCanceled && n.Compacted >= s.compactedBelow:
		s.compactedBelow = 0
		s.toldCompacted = true
	case n.Kind == history.WatchEvents, n.Kind == history.WatchProgress:
		return fmt.Sprintf("went on from revision %d, and was not told that the store had been restored with all "+
			"below revision %d compacted", s.position(), s.compactedBelow)
	}
	return ""
}

// position returns the first revision that the stream has not yet received, or 0 if it has not started.
func (s *stream) position() int64 {
	if s.last == 0 {
		return s.firstRevision
	}
	return max(s.firstRevision, s.last+1)
}

// applySalvage updates the stream for a rebuild of the cluster. A restore has one event for each member.
func (s *stream) applySalvage(e history.Event) {
	kept := e.Salvaged()
	from := s.position()
	if from == 0 {
		return
	}
	s.sawRebuild = true
	s.caughtUp = false
	s.bookmark = min(s.bookmark, kept)
	switch {
	case e.Resumed() > kept && from < e.Resumed():
		s.compactedBelow = e.Resumed()
	case max(s.last, s.createdAt) > kept && from > s.countedBelow:
		for i := range s.w.log {
			if c := &s.w.log[i]; c.Revision > max(kept, s.countedBelow-1) && c.Revision < from && s.watches(c.Key) {
				s.missed++
			}
		}
		s.unaware = true
		s.countedBelow = from
	}
}

package rules

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// A RequestSurvey is what a run without faults has shown of the application's requests.
type RequestSurvey struct {
	Kinds      map[apprecord.RequestFault][]RequestKind // that each fault can affect
	LongestTTL time.Duration                            // of all its leases, also of short locks
	ReadyAt    time.Duration                            // since the run began
}

// SurveyRequests returns what the faults on single requests can affect. It is called after the baseline.
func (t *Tracker) SurveyRequests() RequestSurvey {
	s := RequestSurvey{map[apprecord.RequestFault][]RequestKind{}, t.LongestTTL, t.startup.began}
	add := func(f apprecord.RequestFault, k RequestKind) {
		if f.AppliesTo(k) && len(s.Kinds[f]) < maxKinds && !slices.Contains(s.Kinds[f], k) {
			s.Kinds[f] = append(s.Kinds[f], k)
		}
	}
	for _, k := range t.Kinds() {
		if t.servedByKind()[k].canTimeOut {
			add(apprecord.DropRequests, k)
		}
		if len(t.Senders(k)) > 0 {
			add(apprecord.DropReplies, k)
		}
	}
	for _, w := range t.baseline.expectedWatches() {
		watch := apprecord.NewRequest("", apprecord.Operation{Name: "watch", Keys: w.keys})
		watch.Filter = t.baseline.watches[w].filter
		isTooNew := func(key string) bool { // a watch can wait for a peer's key, but not for one that comes later
			return t.keys[key].ttl == 0 && t.latest.Keys[w.keys][key].Created > t.baseline.watches[w].revision
		}
		if _, ok := t.GapKey(w.instance, watch, t.latest, isTooNew); ok {
			add(apprecord.WatchGap, t.KindOf(watch.Kind))
		}
	}
	return s
}

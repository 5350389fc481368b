package validity

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A faultRecord holds the recorded events of one fault injection, by kind.
type faultRecord struct {
	injected, healed   []history.Event
	triggered          []history.Event
	held, released     []history.Event // of nodes
	degraded, restored []history.Event // of links
	verified           []history.Event
	holds              []history.Event // held and released, with those of tries that failed

	skipped bool // the load ended before this last cut

	due time.Duration // when the heal was due, given the plan and earlier delays; 0 if unknown

	modelEffects // set by replay
}

// ranOnce reports whether the fault was injected exactly once and healed exactly once. f may be nil.
func (f *faultRecord) ranOnce() bool { return f != nil && len(f.injected) == 1 && len(f.healed) == 1 }

// wasSkipped reports whether the fault was skipped, and did nothing. f may be nil.
func (f *faultRecord) wasSkipped() bool {
	return f != nil && f.skipped && len(f.injected)+len(f.healed)+len(f.held)+len(f.degraded) == 0
}

// actedAt returns when the injection began to act. Its Injected event is recorded when it has finished.
func (f *faultRecord) actedAt() time.Duration {
	return f.injected[0].At - f.injected[0].Injection().Took
}

func (f *faultRecord) add(e history.Event) {
	switch e.Kind {
	case history.Triggered:
		f.triggered = append(f.triggered, e)
	case plan.RepeatSkippedKind:
		f.skipped = true
	case history.Injected:
		f.injected = append(f.injected, e)
	case history.Healed:
		f.healed = append(f.healed, e)
	case history.Held:
		f.held = append(f.held, e)
		f.holds = append(f.holds, e)
	case history.Released:
		f.released = append(f.released, e)
		f.holds = append(f.holds, e)
	case history.Degraded:
		f.degraded = append(f.degraded, e)
	case history.Restored:
		f.restored = append(f.restored, e)
	case history.Verified:
		f.verified = append(f.verified, e)
	}
}

// faultRecords holds the record of each injection, by its number.
type faultRecords map[int]*faultRecord

func newFaultRecords(events []history.Event) faultRecords {
	all := faultRecords{}
	for _, e := range events {
		n, ok := e.InjectionNumber()
		if !ok {
			continue
		}
		if all[n] == nil {
			all[n] = &faultRecord{}
		}
		all[n].add(e)
	}
	return all
}

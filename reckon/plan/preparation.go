package plan

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// delayPreparations moves the preparation of a timeline entry to halfway between the end of the same fault's previous
// entry and the injection that it prepares. A second restore would otherwise save its snapshot while the first keeps
// all nodes dead. The injections must be in order of time, and stay so.
func delayPreparations(planned []reckon.Strike) {
	preparations := map[int]*reckon.Strike{} // by entry
	lastHeal := map[string]time.Duration{}   // by fault
	moved := false
	for i, s := range planned {
		if s.Prepares {
			preparations[s.Entry] = &planned[i]
			continue
		}
		healed, repeated := lastHeal[s.Word]
		if p, room := preparations[s.Entry], s.From-healed; p != nil && repeated && room > 0 {
			p.From, p.To, moved = healed+room/2, s.From-room/4, true
		}
		delete(preparations, s.Entry)
		lastHeal[s.Word] = max(healed, s.To)
	}
	if moved {
		slices.SortStableFunc(planned, func(a, b reckon.Strike) int { return cmp.Compare(a.From, b.From) })
	}
}

package observe

import (
	"math"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

const (
	// sizeLag is how long after its acknowledgement a write may be missing from a member's size. By default, etcd
	// commits to its database every 100 ms.
	sizeLag = 300 * time.Millisecond
	// A request of n bytes is assumed to grow the database by growthFactor*n+growthOverhead bytes at most. Pages may be
	// half empty, and they are copied when they change.
	growthFactor, growthOverhead = 2, 256
)

// A budget limits the bytes that are written between two polls of the members' sizes. It is safe for concurrent use,
// and the zero value has no limit.
type budget struct {
	mu      sync.Mutex
	room    map[string]int64 // by member, at its last poll
	pending int64            // the growth that those polls may not show
	applied []appliedWrite   // the part of pending that the next polls will show, oldest first

	// The growth of all writes with an unknown outcome, and how much of it has moved to applied. Such a write may wait
	// in a queue. It can no longer do so once a later write has been acknowledged.
	unknown, overtaken int64
}

type appliedWrite struct {
	at     time.Duration
	growth int64
}

// A reservation is the part of a budget that one write holds.
type reservation struct {
	growth  int64
	unknown int64 // the budget's, when the write began
}

// unlimited is the room of a member whose quota is not known.
const unlimited = math.MaxInt64

// notePoll records by how many bytes the member may still grow, according to a request that was sent at that time.
func (b *budget) notePoll(member string, room int64, sent time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.room == nil {
		b.room = map[string]int64{}
	}
	b.room[member] = room
	for len(b.applied) > 0 && b.applied[0].at+sizeLag <= sent {
		b.pending -= b.applied[0].growth
		b.applied = b.applied[1:]
	}
}

// reserve makes room for a request of that many bytes. If there is none, it returns the member that has the least, and
// whether later polls can change that.
func (b *budget) reserve(bytes int) (r reservation, fullest string, mayFit bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	r = reservation{growth: int64(growthFactor*bytes + growthOverhead), unknown: b.unknown}
	least := int64(unlimited)
	for member, room := range b.room {
		if room < least {
			fullest = member
			least = room
		}
	}
	if b.pending+r.growth > least {
		return reservation{}, fullest, b.unknown-b.overtaken+r.growth <= least
	}
	b.pending += r.growth
	return r, "", true
}

// finish records the outcome of the write that holds r.
func (b *budget) finish(r reservation, outcome history.Outcome, now time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch outcome {
	case history.Failed:
		b.pending -= r.growth
	case history.OK:
		earlier := max(0, r.unknown-b.overtaken)
		b.overtaken += earlier
		b.applied = append(b.applied, appliedWrite{now, r.growth + earlier})
	default:
		b.unknown += r.growth
	}
}

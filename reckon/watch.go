package reckon

import (
	"context"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A WatchStarter is a Workload with watch streams, which are open from the load until the cluster
// has settled. It needs the power Watches.
type WatchStarter interface {
	// Watches returns the streams of s.Clients[client]. It has no side effects.
	Watches(s Setting, client int) []Watch
}

// A Watch is a planned watch stream.
type Watch struct {
	Key    string
	Prefix bool          // all keys that begin with Key
	Open   time.Duration // when, since the start of the load
	// From is the start revision, as an offset from the newest revision that the client saw. It may be negative. With
	// 0, the stream starts now and names no revision.
	From int64
	// Move is how often the stream changes to the next member; 0: only when it is lost.
	Move time.Duration
	// Progress is the interval between progress requests, from when the stream opens. With 0, there is one only at the
	// end.
	Progress time.Duration
	// Patient keeps the stream on a member that has no leader, where it receives nothing. Otherwise the store is asked
	// to end the stream in that case.
	Patient bool
	// First is the index, among the client's members, of the member on which the stream starts.
	First int
	// CatchUp is how long the links may delay the last events, once the stream is to end. The run sets it.
	CatchUp time.Duration
}

// A Watcher is a Client that can watch keys.
type Watcher interface {
	// Watch keeps the stream open until ctx ends, and reopens a lost stream after the last revision received. It then
	// lets the stream catch up for a bounded time, and returns. It passes each notice to record, which sets Stream and
	// At.
	Watch(ctx context.Context, w Watch, record func(history.Notice))
}

package plan

// A WatchStart is a stream's first revision, relative to the store's when the stream is opened.
type WatchStart int

// The starts, in the order in which their streams are opened.
const (
	WatchNow WatchStart = iota
	WatchPast
	WatchFuture

	startCount = 3
)

// perClientVersion is the first load version that gives every watching client a stream that starts now.
const perClientVersion = 2

// A WatchLayout describes the streams of a run. They are dealt to the clients in turn.
type WatchLayout struct{ Streams, Clients, LoadVersion int }

// PerClient reports whether the starts rotate within each client, and not over all streams. They do if a client would
// otherwise have no stream that starts now. Its other streams may expect no event during a fault.
func (l WatchLayout) PerClient() bool {
	if l.LoadVersion < perClientVersion {
		return false
	}
	covered := map[int]bool{}
	for i := 0; i < l.Streams && l.Clients > 0; i += startCount {
		covered[i%l.Clients] = true
	}
	return len(covered) < min(l.Streams, l.Clients)
}

// Starts returns the start of each stream.
func (l WatchLayout) Starts() []WatchStart {
	starts := make([]WatchStart, l.Streams)
	perClient := l.PerClient()
	for i := range starts {
		client := i % l.Clients
		turn := i / l.Clients % startCount
		switch {
		case !perClient:
			starts[i] = WatchStart(i % startCount)
		case turn == 0:
			starts[i] = WatchNow
		case (client+turn)%2 == 1: // clients alternate, so that two further streams cover both starts
			starts[i] = WatchPast
		default:
			starts[i] = WatchFuture
		}
	}
	return starts
}

package results

// Watching says how late watch streams received events, in milliseconds. The delay runs from the acknowledgement of a
// write or revocation until the stream received the event. It is 0 if the event came first. Events from before a stream
// was opened do not count.
type Watching struct {
	Streams int                 `json:"streams"` // streams that expected an event
	Late    ByPhase[*Quantiles] `json:"late_ms"`
	Worst   LateStream          `json:"worst"`
	// Missing counts the events that never arrived. Each counts with the longest delay of those that did, or with the
	// time until its stream ended if that is longer.
	Missing int `json:"missing"`
}

// LateStream is the stream with the longest delay of an event.
type LateStream struct {
	Stream string  `json:"stream"`           // "c1/2": the client, and the number of its stream
	Member string  `json:"member,omitempty"` // the node on which it waited longest; absent if the event never arrived
	Late   float64 `json:"late_ms"`
	At     float64 `json:"at_s"` // when the write was acknowledged
}

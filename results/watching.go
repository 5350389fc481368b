package results

// Watching is how late watch streams received events: from when a client was told that its write or revocation
// had taken effect until the stream had the event, in milliseconds; 0 where the event came first. Events of before a
// stream was opened do not count.
type Watching struct {
	Streams int                 `json:"streams"` // that were to have an event
	Late    ByPhase[*Quantiles] `json:"late_ms"`
	Worst   LateStream          `json:"worst"`
	// Missing events never came. They count as late as the latest that came, or until their stream's end if that is longer.
	Missing int `json:"missing"`
}

// LateStream is the stream that received an event the latest.
type LateStream struct {
	Stream string  `json:"stream"`           // "c1/2": the client, and the number of its stream
	Member string  `json:"member,omitempty"` // on which it waited longest for the event; "" where that never came
	Late   float64 `json:"late_ms"`
	At     float64 `json:"at_s"` // when the write was acknowledged
}

package results

import "math"

// Latency covers the acknowledged operations of the load, in milliseconds. It is measured from when each operation was
// due, not from when it was sent, which avoids coordinated omission. An operation counts as "during" if any part of it,
// from due to return, overlaps the time from the first injection to the last heal. Without an injection, every
// operation is "before". A phase without an acknowledged operation is null. Unanswered operations, as in AnswerStats,
// have no latency.
//
// The due time alone would give the wrong phase. If a leader is killed at 10 s, an operation that was due at 9.99 s and
// waits for the next leader until 11.4 s would be the slowest of "before".
type Latency struct {
	All    *Quantiles `json:"all"`
	Before *Quantiles `json:"before"`
	During *Quantiles `json:"during"`
	After  *Quantiles `json:"after"`
	Reads  *Quantiles `json:"reads"`  // over all phases
	Writes *Quantiles `json:"writes"` // over all phases
}

// ByPhase returns the entries of the phases.
func (l Latency) ByPhase() ByPhase[*Quantiles] {
	return ByPhase[*Quantiles]{All: l.All, Before: l.Before, During: l.During, After: l.After}
}

// Quantiles are exact, by nearest rank: p99 is the smallest sample that at least 99 % of all do not
// exceed.
type Quantiles struct {
	N    int     `json:"n"`
	P50  float64 `json:"p50"`
	P90  float64 `json:"p90"`
	P99  float64 `json:"p99"`
	P999 float64 `json:"p999"`
	Max  float64 `json:"max"`
	Mean float64 `json:"mean,omitempty"` // absent in the summaries of earlier releases
	P95  float64 `json:"p95,omitempty"`  // absent in the summaries of earlier releases
}

// Throughput is in operations per second. While the store keeps up, an acknowledged operation counts in the phase in
// which it was due. One of a backlog counts when it was acknowledged, and not at all if the load had ended. Operations
// that the first fault caught in flight count for the phase before it, but not for the whole load.
type Throughput struct {
	Offered float64  `json:"offered_per_s"`
	OK      float64  `json:"ok_per_s"` // over the whole load
	Before  *float64 `json:"before_ok_per_s"`
	During  *float64 `json:"during_ok_per_s"`
	After   *float64 `json:"after_ok_per_s"`
	// Peak is the throughput of a closed-loop load before any fault. It is absent for other loads.
	Peak *float64 `json:"peak_ok_per_s,omitempty"`
	// Goodput counts only the operations that were acknowledged within SLO. It is absent if no operation was sent.
	Goodput *float64 `json:"goodput_per_s,omitempty"`
	// GoodputBefore, GoodputDuring and GoodputAfter are Goodput by phase. Each is absent if the load had no such phase.
	GoodputBefore *float64 `json:"before_goodput_per_s,omitempty"`
	GoodputDuring *float64 `json:"during_goodput_per_s,omitempty"`
	GoodputAfter  *float64 `json:"after_goodput_per_s,omitempty"`
}

// ByPhase returns the rates of acknowledged operations.
func (t Throughput) ByPhase() ByPhase[*float64] {
	return ByPhase[*float64]{All: &t.OK, Before: t.Before, During: t.During, After: t.After}
}

// GoodputByPhase returns the rates of operations that were acknowledged within SLO.
func (t Throughput) GoodputByPhase() ByPhase[*float64] {
	return ByPhase[*float64]{All: t.Goodput, Before: t.GoodputBefore, During: t.GoodputDuring, After: t.GoodputAfter}
}

// Unavailability is the downtime of all clients together, as package outage defines it.
//
// For example, a leader is killed at 10 s and restarted at 20 s. If the other nodes respond from 11.4 s on, the longest
// gap and the time to recover are both 1.4 s. If no node responds until 20.3 s, both are 10.3 s, and service recovered
// only after the heal. If none responds before the load ends, the time to recover is null and censored. Averages must
// not leave it out.
type Unavailability struct {
	LongestGap float64    `json:"longest_gap_ms"`
	Gap        [2]float64 `json:"longest_gap_s"` // from, to
	Lasted     bool       `json:"lasted"`        // as in Gap
	Usual      *float64   `json:"usual_gap_ms"`  // as in Gap
	Down       float64    `json:"down_ms"`       // as in Gap
	Outages    []Outage   `json:"outages"`       // in order of time
	// Possible lists the possible outages, as in Gap.
	Possible [][2]float64 `json:"possibly_s,omitempty"`
	Pauses   []Pause      `json:"pauses,omitempty"` // as in Gap
	// Failovers lists the failovers (from, to) outside the outages. Each runs from the loss of a leader to the end of
	// the gap in which it was replaced.
	Failovers [][2]float64 `json:"short_failovers_s,omitempty"`
	// Slow lists the gaps that were long enough to be outages, but did not qualify. If nodes serve reads locally, the
	// gaps of writes come first.
	Slow []SlowGap `json:"slow,omitempty"`
	// Answered is the acknowledged share of the operations due from the first outage to the last. It is null if there
	// was no outage, or if the share within the outages themselves was below a third.
	Answered *float64 `json:"answered_ratio"`
	// TTR is the time to recover from each injection. It runs from when the injection began to act to the end of the
	// longest outage that it caused or prolonged. Without such an outage, it is the length of the longest gap before
	// the next injection. It is null if the fault was not injected, the value is censored, or no operation was due
	// afterwards.
	TTR []*float64 `json:"ttr_ms"`
	// Censored says, for each injection, whether the load ended before service recovered.
	Censored []bool `json:"censored"`
	// Recoveries has, for each injection, the details from which TTR and Censored are derived.
	Recoveries []Recovery `json:"recoveries"`
}

// A SlowGap is a gap that is not an outage, because most of its operations got a response eventually, and responses
// never stopped for longer than the links explain.
type SlowGap struct {
	Kind string     `json:"kind,omitempty"` // "reads" or "writes", if nodes serve reads locally
	At   [2]float64 `json:"at_s"`
	// Answered is as in Outage. Lost is the share of the same operations that was never acknowledged.
	Answered float64 `json:"answered_ratio"`
	Lost     float64 `json:"lost_ratio"`
}

// Length returns how long it lasted, in milliseconds.
func (g SlowGap) Length() float64 { return 1e3 * (g.At[1] - g.At[0]) }

// An Outage is an outage of all clients together, and the injection that it is attributed to.
type Outage struct {
	At     [2]float64 `json:"at_s"`   // from, to
	Lasted bool       `json:"lasted"` // it had not ended when the load did
	// Answered is the share of the operations due during the outage that were also acknowledged during it.
	Answered  float64 `json:"answered_ratio"`
	Injection *int    `json:"strike"` // the index of the injection, from 0; null if none had acted
	Heal      bool    `json:"heal"`   // it is attributed to the heal of that injection
	// Through is the node that received at least 80% of the operations due during the outage. If nodes serve reads
	// locally, only writes count.
	Through string `json:"through,omitempty"`
}

// Total returns the gap of all clients together.
func (u Unavailability) Total() Gap {
	g := Gap{
		Length: u.LongestGap, At: u.Gap, Lasted: u.Lasted, Usual: u.Usual, Down: u.Down, Possible: u.Possible,
		Pauses: u.Pauses,
	}
	if u.Outages != nil {
		g.Outages = make([][2]float64, 0, len(u.Outages))
	}
	for _, o := range u.Outages {
		g.Outages = append(g.Outages, o.At)
		g.Answered = append(g.Answered, o.Answered)
	}
	return g
}

// Slowest returns the index of the injection with the longest time to recover, and that time in milliseconds. If
// service did not recover from some injection, it returns the first such index and +Inf. The index is -1 if no
// recovery was measured.
func (u Unavailability) Slowest() (injection int, ms float64) {
	injection = -1
	for i, ttr := range u.TTR {
		switch {
		case i < len(u.Censored) && u.Censored[i]:
			return i, math.Inf(1)
		case ttr != nil && (injection < 0 || *ttr > ms):
			injection = i
			ms = *ttr
		}
	}
	return injection, ms
}

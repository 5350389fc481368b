package results

import "math"

// Latency is of acknowledged operations of the load, in milliseconds from when
// each was due, not from when it could be sent: a stalled store cannot hide
// behind a client that stalls with it. An operation is one of "during" if any part of it, from due
// to return, overlaps the time from the first strike to the last heal; without a strike everything
// is "before". Null where a phase has no acknowledged operation.
//
// Why not by when it was due: say that a leader is killed at 10 s. An operation that was due at
// 9.99 s and waits for the next leader until 11.4 s would be the slowest of "before".
type Latency struct {
	All    *Quantiles `json:"all"`
	Before *Quantiles `json:"before"`
	During *Quantiles `json:"during"`
	After  *Quantiles `json:"after"`
	Reads  *Quantiles `json:"reads"`  // of all phases
	Writes *Quantiles `json:"writes"` // likewise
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
}

// Throughput is in operations a second. An acknowledged operation counts in the phase in which it was
// acknowledged, and in the last one if that was after the load's end.
type Throughput struct {
	Offered float64  `json:"offered_per_s"`
	OK      float64  `json:"ok_per_s"` // over the whole load
	Before  *float64 `json:"before_ok_per_s"`
	During  *float64 `json:"during_ok_per_s"`
	After   *float64 `json:"after_ok_per_s"`
	// Peak is what callers that wait for each answer got acknowledged before any fault; absent from other loads.
	Peak *float64 `json:"peak_ok_per_s,omitempty"`
	// Goodput counts only the operations that were acknowledged within the SLO and before the load ended. It is absent
	// where no operation was sent.
	Goodput *float64 `json:"goodput_per_s,omitempty"`
}

// Unavailability is how long service was away for all clients together, by the definition of package
// outage.
//
// Say that a leader is killed at 10 s and started again at 20 s, and that the others answer from 11.4 s
// on: the longest gap is 1.4 s, and so is the time to recover from the strike. If nobody answers until
// 20.3 s, both are 10.3 s, and service came back only after the heal. If nobody does until the load ends,
// the time to recover is null and censored: averages must not leave it out.
type Unavailability struct {
	LongestGap float64    `json:"longest_gap_ms"`
	Gap        [2]float64 `json:"longest_gap_s"` // from, to
	Lasted     bool       `json:"lasted"`        // as in Gap, and so are the next
	Usual      *float64   `json:"usual_gap_ms"`
	Down       float64    `json:"down_ms"`
	Outages    []Outage   `json:"outages"` // in order of time
	// Possible are those that were possibly outages, as in Gap.
	Possible [][2]float64 `json:"possibly_s,omitempty"`
	Pauses   []Pause      `json:"pauses,omitempty"` // as in Gap
	// Slow are the gaps that were long enough for outages, and none. Where members answer reads alone, those of writes
	// come first.
	Slow []SlowGap `json:"slow,omitempty"`
	// Answered is the share of the operations due from the first outage to the last that was acknowledged;
	// null where there was no outage, or less than a third was in the outages themselves.
	Answered *float64 `json:"answered_ratio"`
	// TTR is, for each strike, the time from when it began to act to the end of the longest outage that
	// belongs to it, or that it prolonged; where there is none, the longest gap until the next strike, as
	// it is. Null if the strike was not injected, is censored, or no operation was due afterwards.
	TTR []*float64 `json:"ttr_ms"`
	// Censored: the load ended before service came back.
	Censored []bool `json:"censored"`
	// Recoveries says, for each strike, what TTR and Censored come of.
	Recoveries []Recovery `json:"recoveries"`
}

// A SlowGap is no outage, as most of its operations were answered in the end, and some all the time.
type SlowGap struct {
	Kind string     `json:"kind,omitempty"` // "reads" or "writes", where members answer reads alone
	At   [2]float64 `json:"at_s"`
	// Answered is as in Outage. Lost is the share of the same operations that was never acknowledged.
	Answered float64 `json:"answered_ratio"`
	Lost     float64 `json:"lost_ratio"`
}

// Length returns how long it lasted, in milliseconds.
func (g SlowGap) Length() float64 { return 1e3 * (g.At[1] - g.At[0]) }

// An Outage of all clients together, and what it belongs to.
type Outage struct {
	At     [2]float64 `json:"at_s"`   // from, to
	Lasted bool       `json:"lasted"` // it had not ended when the load did
	// Answered is the share of the operations due in it that was acknowledged in it.
	Answered float64 `json:"answered_ratio"`
	Strike   *int    `json:"strike"` // to which it belongs, from 0; null where none had acted
	Heal     bool    `json:"heal"`   // it belongs to the heal of that strike
	// Through is the member to which four in five of the operations due in it were sent, or more; of the writes, where
	// members answer reads alone.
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
		g.Outages, g.Answered = append(g.Outages, o.At), append(g.Answered, o.Answered)
	}
	return g
}

// Slowest returns the index of the injection with the longest time to recover, and that time in milliseconds. If
// service did not recover from some injection, it returns the first such index and +Inf. The index is -1 if no
// recovery was measured.
func (u Unavailability) Slowest() (strike int, ms float64) {
	strike = -1
	for i, ttr := range u.TTR {
		switch {
		case i < len(u.Censored) && u.Censored[i]:
			return i, math.Inf(1)
		case ttr != nil && (strike < 0 || *ttr > ms):
			strike, ms = i, *ttr
		}
	}
	return strike, ms
}

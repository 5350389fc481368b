package link

import (
	"math"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// TrafficKind is the event of one sample. Data has the bytes that each path ("n1>n2") delivered in the Data["span_s"] seconds
// before At. Paths that delivered nothing are left out.
const TrafficKind history.EventKind = "traffic"

const spanKey = "span_s"

// These limit the size of the record, and the time spent on reading counters.
const (
	minInterval     = 500 * time.Millisecond
	intervalPerPath = 10 * time.Millisecond
	maxSamples      = 600
)

// TrafficInterval returns how often to sample a load of that duration.
func TrafficInterval(load time.Duration, hosts int) time.Duration {
	return max(minInterval, load/maxSamples, time.Duration(hosts*(hosts-1))*intervalPerPath)
}

// A TrafficReading is the links' counters at one time.
type TrafficReading struct {
	At       time.Duration
	Counters map[Path]Counters
}

// Since returns the event for the traffic on the links since an earlier reading. Drops are counted only in packets, so
// a dropped packet is assumed to have the mean size of its path and interval.
func (r TrafficReading) Since(earlier TrafficReading, links Matrix) history.Event {
	e := history.Event{At: r.At, Kind: TrafficKind, Data: map[string]float64{spanKey: (r.At - earlier.At).Seconds()}}
	for path, now := range r.Counters {
		before := earlier.Counters[path]
		if _, planned := links[path]; !planned || now.Packets <= before.Packets || now.Bytes <= before.Bytes {
			continue
		}
		share := 1 - (dropped(now)-dropped(before))/float64(now.Packets-before.Packets)
		if share > 0 {
			e.Data[path.String()] = math.Round(min(share, 1) * float64(now.Bytes-before.Bytes))
		}
	}
	return e
}

func dropped(c Counters) float64 { return float64(c.Lost + c.Cut + c.Overflow) }

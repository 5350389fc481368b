package history

import "time"

// Traffic is what a fabric counted, in packets, for one path or for all together.
type Traffic struct {
	Packets                          uint64
	Lost                             uint64 // by the path's random loss
	Cut                              uint64 // by a partition
	Overflow                         uint64 // because a queue was full
	Duplicated, Corrupted, Reordered uint64 // for one path only
}

func (t Traffic) data() data {
	return data{
		"packets": float64(t.Packets), "lost": float64(t.Lost), "cut": float64(t.Cut), "overflow": float64(t.Overflow),
	}
}

// Traffic returns what a Path or Links event counted.
func (e Event) Traffic() Traffic {
	n := func(name string) uint64 { return uint64(e.Data[name]) }
	return Traffic{
		Packets: n("packets"), Lost: n("lost"), Cut: n("cut"), Overflow: n("overflow"),
		Duplicated: n("duplicated"), Corrupted: n("corrupted"), Reordered: n("reordered"),
	}
}

// NewPath records the fabric's counters for the path ("n1>n2").
func NewPath(path string, t Traffic) Event {
	e := Event{Kind: Path, Subject: path, Data: t.data()}
	e.Data["duplicated"] = float64(t.Duplicated)
	e.Data["corrupted"] = float64(t.Corrupted)
	e.Data["reordered"] = float64(t.Reordered)
	return e
}

// Late is a distribution of lag: how long after its due time something happened, in microseconds.
type Late struct{ P50, P99, Max float64 }

func putLate(d data, name string, l Late) {
	d[name+"_p50_us"] = l.P50
	d[name+"_p99_us"] = l.P99
	d[name+"_max_us"] = l.Max
}

func (e Event) lateStats(name string) *Late {
	p99, ok := e.Data[name+"_p99_us"]
	if !ok {
		return nil
	}
	return &Late{e.Data[name+"_p50_us"], p99, e.Data[name+"_max_us"]}
}

// NewLinks records the fabric's counters over all paths. late is nil if the fabric does not measure its delivery lag.
// details is for people.
func NewLinks(fabric, details string, t Traffic, late *Late) Event {
	e := Event{Kind: Links, Subject: fabric, Detail: details, Data: t.data()}
	if late != nil {
		putLate(e.Data, "late", *late)
	}
	return e
}

// Lateness returns how late the fabric of a Links event delivered; nil where that was not measured.
func (e Event) Lateness() *Late { return e.lateStats("late") }

// NewDriver records that the client's load driver ended, with the number of operations that it sent and their lag.
func NewDriver(client string, offered int, lag Late) Event {
	e := Event{Kind: Driver, Subject: client, Data: data{"offered": float64(offered)}}
	putLate(e.Data, "lag", lag)
	return e
}

// OpsSent returns how many operations the driver of a Driver event sent.
func (e Event) OpsSent() int { return int(e.Data["offered"]) }

// A Measurement is what the probes of one path measured, and the range that was expected.
type Measurement struct {
	Path  string // "n1>n2"
	Shape string // the planned shape, for people
	Sent  int
	Lost  int
	// Fewest and Most bound Lost; nil in older records, which have no bounds.
	Fewest, Most *int
	Delay        *Delay // nil where none arrived
	Bounds       *Range // of the median delay; nil for a path that is cut
}

// Delay is a distribution of one-way delays, in milliseconds.
type Delay struct{ P50, P99 float64 }

// Range is an interval, ends included.
type Range struct{ From, To float64 }

// NewProbe records that the path was measured.
func NewProbe(m Measurement) Event {
	e := Event{Kind: Probe, Subject: m.Path, Detail: m.Shape}
	e.Data = data{"sent": float64(m.Sent), "lost": float64(m.Lost)}
	if m.Fewest != nil && m.Most != nil {
		e.Data["fewest"] = float64(*m.Fewest)
		e.Data["most"] = float64(*m.Most)
	}
	if m.Delay != nil {
		e.Data["p50_ms"] = m.Delay.P50
		e.Data["p99_ms"] = m.Delay.P99
	}
	if m.Bounds != nil {
		e.Data["floor_ms"] = m.Bounds.From
		e.Data["ceiling_ms"] = m.Bounds.To
	}
	return e
}

// Measurement returns the facts of a Probe event.
func (e Event) Measurement() Measurement {
	m := Measurement{Path: e.Subject, Shape: e.Detail, Sent: int(e.Data["sent"]), Lost: int(e.Data["lost"])}
	if most, ok := e.Data["most"]; ok {
		m.Fewest = new(int(e.Data["fewest"]))
		m.Most = new(int(most))
	}
	if p50, ok := e.Data["p50_ms"]; ok {
		m.Delay = &Delay{p50, e.Data["p99_ms"]}
	}
	if ceiling, ok := e.Data["ceiling_ms"]; ok {
		m.Bounds = &Range{e.Data["floor_ms"], ceiling}
	}
	return m
}

// A Survey summarizes the probing of the links before the load.
type Survey struct {
	Paths, Probed, Packets int
	Took                   time.Duration
}

// NewProbed records that the links were measured.
func NewProbed(s Survey) Event {
	return Event{Kind: Probed, Data: data{
		"paths": float64(s.Paths), "probed": float64(s.Probed), "packets": float64(s.Packets),
		"took_s": s.Took.Seconds(),
	}}
}

// Survey returns the facts of a Probed event.
func (e Event) Survey() Survey {
	return Survey{
		Paths:   int(e.Data["paths"]),
		Probed:  int(e.Data["probed"]),
		Packets: int(e.Data["packets"]),
		Took:    seconds(e.Data["took_s"]),
	}
}

// A Capture holds the counters of a host's packet capture.
type Capture struct {
	Packets   uint64
	Bytes     int64  // of the file
	Dropped   uint64 // by the kernel
	Unwritten uint64 // past the file's limit
}

// NewCaptured records that the capture of the host's packets ended. text describes c for people.
func NewCaptured(host, text string, c Capture) Event {
	return Event{Kind: Captured, Subject: host, Detail: text, Data: data{
		"packets": float64(c.Packets), "bytes": float64(c.Bytes),
		"dropped": float64(c.Dropped), "unwritten": float64(c.Unwritten),
	}}
}

// Capture returns the facts of a Captured event.
func (e Event) Capture() Capture {
	return Capture{
		Packets: uint64(e.Data["packets"]), Bytes: int64(e.Data["bytes"]),
		Dropped: uint64(e.Data["dropped"]), Unwritten: uint64(e.Data["unwritten"]),
	}
}

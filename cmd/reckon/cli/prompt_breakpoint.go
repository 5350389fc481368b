package cli

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A Breakpoint is where a run is to stop: a time, an event, or where a check became invalid.
type Breakpoint struct {
	At    time.Duration // since the beginning of the load
	Event history.EventKind
	Which int // which occurrence of Event, counted from 1
}

// WhereInvalid is the Event of the point where a check became invalid.
const WhereInvalid = "invalid"

// faultPoint names the injection of a fault.
const faultPoint = "fault"

// events are the kinds of event at which a run can stop.
var events = []history.EventKind{
	history.Injected, history.Healed, history.Verified, history.Missed, history.Leads, history.Up, history.Down, history.Served, history.Settled,
}

// ParseBreakpoint reads invalid, a time such as 2.5s, or an event such as fault or leads:2.
func ParseBreakpoint(s string) (p Breakpoint, err error) {
	if at, err := time.ParseDuration(s); err == nil {
		return Breakpoint{At: at}, nil
	}
	if s == WhereInvalid {
		return Breakpoint{Event: WhereInvalid}, nil
	}
	name, number, numbered := strings.Cut(s, ":")
	p = Breakpoint{Event: history.EventKind(name), Which: 1}
	if name == faultPoint {
		p.Event = history.Injected
	}
	if numbered {
		if p.Which, err = strconv.Atoi(number); err != nil || p.Which < 1 {
			return p, fmt.Errorf("--break-at %s: want the event's number, from 1 on, after the colon", s)
		}
	}
	if !slices.Contains(events, p.Event) {
		known := []string{WhereInvalid, "a time such as 2.5s", faultPoint}
		for _, e := range events {
			if e != history.Injected {
				known = append(known, string(e))
			}
		}
		return p, fmt.Errorf("--break-at: %w", flags.Suggest("point", name, known))
	}
	return p, nil
}

// Find returns the point's time since the run's epoch.
func (b Breakpoint) Find(h *history.History, checks []check.Result) (time.Duration, error) {
	switch b.Event {
	case "":
		i := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.Begins("load") })
		if i < 0 {
			return 0, fmt.Errorf("the run had no load, so it cannot stop %v after its beginning", b.At)
		}
		return h.Events[i].At + b.At, nil
	case WhereInvalid:
		return violationTime(checks)
	}
	left := b.Which
	for _, e := range h.Events {
		if e.Kind == b.Event {
			if left--; left == 0 {
				return e.At, nil
			}
		}
	}
	return 0, fmt.Errorf("the run has %d events %q, not %d", b.Which-left, b.Event, b.Which)
}

// violationTime returns when the violation of the first invalid check became visible, which is when the last operation of
// its evidence returned.
func violationTime(checks []check.Result) (time.Duration, error) {
	for _, c := range checks {
		if c.Verdict != check.Invalid || c.NotGuaranteed || len(c.Evidence) == 0 {
			continue
		}
		var at time.Duration
		for _, op := range c.Evidence {
			at = max(at, op.Call, op.Return)
		}
		return at, nil
	}
	return 0, fmt.Errorf("no operation of this run shows that a guarantee is violated, so it cannot stop where one does")
}

package summary

import (
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

// Session turns the user's actions into planned faults, so that they are measured and drawn like any others. For a
// session at a prompt, it returns a history and an Info with those actions as faults. For a run that observed an
// external cluster, it adds the marked faults to the Info. Other runs are returned unchanged.
func Session(h *history.History, in Info) (*history.History, Info) {
	if in.Elsewhere {
		return h, withMarkedFaults(h, in)
	}
	load, loaded := h.PhaseStart("load")
	end, ended := h.PhaseStart("drain")
	if !in.Session || !loaded || !ended {
		return h, in
	}
	in.Duration = end - load
	in.Planned = nil
	rewritten := *h
	rewritten.Events = nil
	var actions []history.Event // by number: what each fault did first
	for _, e := range h.Events {
		number, ok := e.Data["strike"]
		if !ok || number >= 0 { // manual actions have a negative number
			rewritten.Events = append(rewritten.Events, e)
			continue
		}
		n := len(actions) - 1
		switch e.Kind {
		case history.Held, history.Degraded:
			actions, n = append(actions, e), len(actions)
			command, _ := describeAction(e)
			in.Planned = append(in.Planned, Planned{
				Fault: command, Name: command, From: e.At - load, To: in.Duration, Entry: n + 1,
			})
		case history.Released, history.Restored:
			n = lastIndexFunc(actions, func(a history.Event) bool {
				return a.Subject == e.Subject && a.State == e.State && slices.Equal(a.Overlay, e.Overlay)
			})
		case history.Verified, history.Missed:
			n = lastIndexFunc(actions, func(a history.Event) bool { return a.Subject == e.Subject })
		}
		if n < 0 {
			continue
		}
		e.Data = maps.Clone(e.Data)
		e.Data["strike"] = float64(n)
		rewritten.Events = append(rewritten.Events, e)
		switch e.Kind {
		case history.Held, history.Degraded:
			fault, target := describeAction(e)
			rewritten.Events = append(rewritten.Events,
				history.NewInjected(history.Injection{Number: n, Fault: fault, Target: target}).When(e.At))
		case history.Released, history.Restored:
			in.Planned[n].To = min(e.At-load, in.Duration)
			rewritten.Events = append(rewritten.Events, history.NewHealed(n, in.Planned[n].Fault).When(e.At))
		}
	}
	return &rewritten, in
}

// withMarkedFaults returns in with the faults that the user marked in an external cluster as its planned faults.
func withMarkedFaults(h *history.History, in Info) Info {
	load, _ := h.PhaseStart("load")
	in.Planned = nil
	for _, e := range h.Events {
		number, ok := e.InjectionNumber()
		switch {
		case !ok || !e.Marked():
		case e.Kind == history.Injected && number == len(in.Planned):
			in.Planned = append(in.Planned, Planned{
				Fault: e.Subject, Name: "marked", From: e.At - load, To: in.Duration,
			})
		case e.Kind == history.Healed && number < len(in.Planned):
			in.Planned[number].To = e.At - load
		}
	}
	return in
}

// lastIndexFunc returns the index of the last event that matches, or -1.
func lastIndexFunc(events []history.Event, match func(history.Event) bool) int {
	for i, e := range slices.Backward(events) {
		if match(e) {
			return i
		}
	}
	return -1
}

// describeAction returns the command that was typed, and what it did in the wording of faults: "killed n2".
func describeAction(e history.Event) (command, did string) {
	switch e.State {
	case history.Dead:
		return "kill", "killed " + e.Subject
	case history.Paused:
		return "pause", "paused " + e.Subject
	}
	if len(e.Overlay) > 0 && !slices.ContainsFunc(e.Overlay, func(l history.Layer) bool { return !l.Cut }) {
		did = "cut"
		for _, l := range e.Overlay {
			did += " " + link.Path{From: l.From, To: l.To}.String()
		}
		return "cut", did
	}
	return "shape", e.Detail
}

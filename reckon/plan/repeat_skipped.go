package plan

import "github.com/reckon-bench/reckon/reckon/history"

// RepeatSkippedKind is the event of an intermittent fault's last cut, if the load ended before it acted and the earlier cuts
// took effect. Such a cut may be planned for the last milliseconds of the load, so missing it is no failure.
const RepeatSkippedKind history.EventKind = "skipped"

// NewRepeatSkipped returns an event of RepeatSkippedKind.
func NewRepeatSkipped(injection int, fault string) history.Event {
	return history.Event{
		Kind: RepeatSkippedKind, Subject: fault, Data: map[string]float64{"strike": float64(injection)},
	}
}

package repeat

import "github.com/reckon-bench/reckon/reckon/history"

// SkippedKind is the event of an intermittent fault's last cut, if the load ended before it acted and the earlier cuts
// took effect. Such a cut may be planned for the last milliseconds of the load, so missing it is no failure.
const SkippedKind history.EventKind = "skipped"

// NewSkipped returns an event of SkippedKind.
func NewSkipped(strike int, fault string) history.Event {
	return history.Event{Kind: SkippedKind, Subject: fault, Data: map[string]float64{"strike": float64(strike)}}
}

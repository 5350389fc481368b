package faults

import (
	"fmt"

	"github.com/reckon-bench/reckon/internal/run/ability"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

var _ = []ability.Warner{(*configuredLinkFault)(nil), (*powerCut)(nil), (*timeline)(nil)}

// Warnings reports impairments that replace the one after which the fault is named.
func (f *configuredLinkFault) Warnings(reckon.Setting) []string {
	if !f.impairments.given || f.hasExtremeSize() {
		return nil
	}
	s, _ := f.impairments.shape(link.Shape{}) // has been validated
	const why = "because the impairments that you gave replace its own"
	switch {
	case f.slows && s.Delay == 0 && s.Rate == 0:
		return []string{f.name + " adds no delay, " + why + "; add --fault-latency"}
	case !f.slows && s.Loss == 0 && s.Burst == (link.Burst{}) && s.Corrupt == 0:
		return []string{f.name + " adds no packet loss, " + why + "; add --fault-loss"}
	}
	return nil
}

// Warnings reports that repeating shortens the cut. A repetition lasts at most half its interval by default.
func (f *powerCut) Warnings(s reckon.Setting) []string {
	if s.FaultEvery == nil || s.FaultFor != nil || f.times.given || f.off <= *s.FaultEvery/2 {
		return nil
	}
	return []string{fmt.Sprintf("power-cut lasts %v, half its interval, instead of --power-off %v; "+
		"set its length with --fault-for, or with for in a timeline", *s.FaultEvery/2, f.off)}
}

// Warnings returns those of the entries, each labelled with its position in the file.
func (t *timeline) Warnings(s reckon.Setting) (all []string) {
	for i, e := range t.entries {
		if w, ok := e.fault.(ability.Warner); ok {
			for _, warning := range w.Warnings(e.setting(s)) {
				all = append(all, fmt.Sprintf("--faults, entry %d: %s", i+1, warning))
			}
		}
	}
	return all
}

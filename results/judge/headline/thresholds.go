package headline

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// decidingThreshold returns the threshold because of which a valid run did not pass, or nil.
func decidingThreshold(s *results.Summary) *check.Result {
	for _, v := range []check.Verdict{check.Invalid, check.Unknown} {
		i := slices.IndexFunc(s.Thresholds, func(t check.Result) bool { return t.Verdict == v })
		if i >= 0 && s.Verdict == results.StatusValid {
			return &s.Thresholds[i]
		}
	}
	return nil
}

// thresholdReason returns the headline's reason for a valid run, or "" if the run passed.
func thresholdReason(s *results.Summary) string {
	t := decidingThreshold(s)
	if t == nil {
		return ""
	}
	reason := "Threshold " + t.Name + " " + thresholdLabel(t.Verdict)
	part, isOfPart := MissedBy(s, *t)
	listed := s.Findings.LongestOutage()
	switch {
	case listed != nil && missesOutage(*t):
		return reason + "." // the next slot has the number
	case !isOfPart:
	case listed != nil && part.Outage() && human.Length(part.Length) == human.Length(listed.Length):
		return reason + "." // the next slot has the number
	default:
		noun := "a gap"
		if part.Outage() {
			noun = "an outage"
		}
		whose := ShortName(PartName(s, part))
		return reason + ": " + noun + " of " + human.Length(part.Length) + " for " + whose + "."
	}
	return reason + ": " + t.Found() + "."
}

// MissedBy returns the part of the load that missed a threshold on a longest outage.
func MissedBy(s *results.Summary, t check.Result) (part results.PartGap, ok bool) {
	parsed, err := measure.ParseThreshold(t.Name)
	if err != nil || t.Verdict != check.Invalid {
		return part, false
	}
	o := measure.From(*s)
	var election time.Duration
	if s.Setup != nil {
		election = time.Duration(s.Setup.ElectionTimeout * float64(time.Millisecond))
	}
	if !parsed.MissesByValue(o, election) { // only some clients missed it
		return part, false
	}
	return parsed.Measure.Source(o)
}

// missesOutage reports whether the threshold is a missed one on the headline's outage.
func missesOutage(t check.Result) bool {
	parsed, err := measure.ParseThreshold(t.Name)
	return err == nil && t.Verdict == check.Invalid && parsed.Measure.Name == measure.Outage
}

// PartName is like AffectedPart, and also names all clients. It omits "reads" or "writes" if the card shows the same outage
// for both.
func PartName(s *results.Summary, part results.PartGap) string {
	d := results.Downtime{Scope: results.OfClient, Kind: part.Kind}
	if part.Part != nil {
		d.Of = part.Part.Name
	}
	if slices.ContainsFunc(s.Findings.Outages, func(listed results.Downtime) bool {
		return listed.Of == d.Of && listed.Kind == "" && human.Length(listed.Length) == human.Length(part.Length)
	}) {
		d.Kind = ""
	}
	return cmp.Or(AffectedPart(*s, d), "all clients")
}

func thresholdLabel(v check.Verdict) string {
	switch v {
	case check.Valid:
		return "met"
	case check.Invalid:
		return "missed"
	}
	return "unknown"
}

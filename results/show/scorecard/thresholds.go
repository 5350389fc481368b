package scorecard

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// decidingThreshold returns the threshold because of which a valid run did not pass, or nil.
func decidingThreshold(r run) *check.Result {
	for _, v := range []check.Verdict{check.Invalid, check.Unknown} {
		i := slices.IndexFunc(r.Thresholds, func(t check.Result) bool { return t.Verdict == v })
		if i >= 0 && r.Verdict == results.StatusValid {
			return &r.Thresholds[i]
		}
	}
	return nil
}

// thresholdReason returns the headline's reason for a valid run, or "" if the run passed.
func thresholdReason(r run) string {
	t := decidingThreshold(r)
	if t == nil {
		return ""
	}
	reason := "Threshold " + t.Name + " " + thresholdWord(t.Verdict)
	part, isOfPart := missedBy(r, *t)
	listed := r.Findings.Away()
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
		whose := firstWords(partName(r, part), maxNameWords)
		return reason + ": " + noun + " of " + human.Length(part.Length) + " for " + whose + "."
	}
	finding, _, _ := strings.Cut(t.Detail, ", the limit is ") // its name has the limit
	finding, _, _ = strings.Cut(finding, "; ")                // its row has the rest
	return reason + ": " + finding + "."
}

// neededPassesOutsideLoad reports whether the run met a threshold on passed passes that those of the load alone miss.
func neededPassesOutsideLoad(r run, t check.Result) bool {
	parsed, err := measure.ParseThreshold(t.Name)
	isMet := err == nil && t.Verdict == check.Valid && parsed.Measure.Name == measure.PassedPasses
	if !isMet || r.Kibishii == nil || allPasses(r.Kibishii.LoadOutcomes) == 0 { // older summaries lack these
		return false
	}
	o := measure.From(*r.Summary)
	o.Kibishii = &results.Kibishii{Outcomes: r.Kibishii.LoadOutcomes}
	verdict, _ := parsed.Hold(o, 0)
	return verdict == check.Invalid
}

// missedBy returns the part of the load that missed a threshold on a longest outage.
func missedBy(r run, t check.Result) (part results.PartGap, ok bool) {
	parsed, err := measure.ParseThreshold(t.Name)
	if err != nil || t.Verdict != check.Invalid {
		return part, false
	}
	o := measure.From(*r.Summary)
	var election time.Duration
	if r.Setup != nil {
		election = time.Duration(r.Setup.ElectionTimeout * float64(time.Millisecond))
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

// partName is like Whose, and also names all clients. It omits "reads" or "writes" if the card shows the same outage
// for both.
func partName(r run, part results.PartGap) string {
	d := results.Downtime{Scope: results.OfClient, Kind: part.Kind}
	if part.Part != nil {
		d.Of = part.Part.Name
	}
	if slices.ContainsFunc(r.Findings.Outages, func(listed results.Downtime) bool {
		return listed.Of == d.Of && listed.Kind == "" && human.Length(listed.Length) == human.Length(part.Length)
	}) {
		d.Kind = ""
	}
	return cmp.Or(Whose(*r.Summary, d), "all clients")
}

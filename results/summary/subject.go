package summary

import (
	"strings"

	"github.com/reckon-bench/reckon/results"
)

// whose says which operations were not answered: "Down", "Writes were down", "For c2 reads were down".
func whose(s results.Summary, d results.Downtime) string {
	say := down(d)
	if d.Kind != "" {
		say = kindOf(s, d.Kind) + " were " + say
	} else if d.Of != "" {
		say = "it was " + say
	} else if s.Findings.LockWait > 0 {
		say = "operations under locks were " + say
	} else if stuck(s, d) {
		say = "for callers that wait for each answer, it was " + say
	}
	if d.Scope == results.OfMember {
		say = "through " + d.Of + " " + say
	} else if d.Of != "" {
		say = "for " + Place(s, d) + " " + say
	}
	return upper(say)
}

// stuck reports whether the callers of a closed loop waited in the outage, while some member may have served others.
func stuck(s results.Summary, d results.Downtime) bool {
	return s.Load.InFlight > 0 && (d.Probed != nil || d.Through != "")
}

// subject is whose for the middle of a sentence: "it was down".
func subject(s results.Summary, d results.Downtime) string {
	if d.Of == "" && d.Kind == "" && s.Findings.LockWait == 0 && !stuck(s, d) {
		return "it was " + down(d)
	}
	return lower(whose(s, d))
}

// kindOf returns what people call the operations of the kind.
func kindOf(s results.Summary, kind string) string {
	if s.Outages.KeepAlives {
		return strings.Replace(kind, "reads", "keep-alives", 1)
	}
	return kind
}

// one returns what people call a single operation of the kind.
func one(s results.Summary, kind string) string {
	if kind == "" || kind == readsAndWrites {
		return "operation"
	}
	return strings.TrimSuffix(kindOf(s, kind), "s")
}

func down(d results.Downtime) string {
	if d.Possibly {
		return "possibly down"
	}
	return "down"
}

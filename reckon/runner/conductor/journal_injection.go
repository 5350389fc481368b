package conductor

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// describeInjection says what an injection did, given its Held and Degraded events and the leader before them.
func describeInjection(injected history.Event, actions []history.Event, leader string) string {
	var hosts []string
	var layers []history.Layer
	for _, e := range actions {
		if e.Kind == history.Held {
			hosts = append(hosts, e.Subject)
		}
		layers = append(layers, e.Overlay...)
	}
	switch {
	case len(hosts) > 0 && trait.Has(injected.Subject, reckon.ProcessOnly|reckon.PlainKill):
		slices.SortFunc(hosts, link.CompareHosts)
		return trait.DescribeHosts(slices.Compact(hosts), leader) + " " + holdVerb(actions[0])
	case len(hosts) == 0 && cutsOneLink(layers):
		return trait.DescribeCut(layers[0].From, layers[0].To, leader)
	}
	return trait.MentionLeader(injected.Detail, leader)
}

func holdVerb(held history.Event) string {
	switch {
	case held.State == history.Paused:
		return "paused"
	case held.Terminated():
		return "terminated"
	}
	return "killed"
}

func cutsOneLink(l []history.Layer) bool {
	return len(l) == 2 && l[0].Cut && l[1].Cut && l[0].From == l[1].To && l[0].To == l[1].From
}

// leaderAt returns the node that led at that time according to the Leads events, or "".
func leaderAt(changes []history.Event, at time.Duration) string {
	for _, e := range slices.Backward(changes) {
		if e.At <= at {
			return e.Subject
		}
	}
	return ""
}

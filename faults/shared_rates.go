package faults

import (
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
)

// maxNamedQueues is how many shared queues the detail of an injection names.
const maxNamedQueues = 4

// degradeLinks returns the action that applies the overlay. A rate that covers all paths from one region to another
// limits the queue that they share, and the returned detail then names that queue.
func degradeLinks(c reckon.Cluster, s reckon.Setting, detail string, overlay link.Matrix) (string, action) {
	hosts := allHosts(s)
	regions := maps.Clone(s.Regions)
	maps.DeleteFunc(regions, func(host, _ string) bool { return !slices.Contains(hosts, host) }) // they send nothing
	overlay = overlay.ShareRates(regions)
	var names []string
	for _, q := range overlay.SharedQueues() {
		names = append(names, q.Name.String())
	}
	if len(names) > 0 {
		detail += ", shared on " + human.JoinFirst(names, maxNamedQueues)
	}
	return detail, degrade(c, overlay)
}

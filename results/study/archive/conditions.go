package archive

import (
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// Conditions returns what sets the run's experiment apart.
func (r *Record) Conditions() conditions.Conditions {
	p := r.Plan
	c := conditions.OfRecord(results.PlanFile{
		Args: p.Args, Flags: p.Flags, Given: p.Given, Versions: p.Versions, Machine: p.Machine,
		FirstLeader: p.FirstLeader, Block: p.Block, Backend: r.Summary.Links.Backend, LoadVersion: p.LoadVersion,
	}, r.Summary.Setup, r.Summary.Injections, r.Summary.Leaderships)
	streams, _ := strconv.Atoi(strings.Join(p.Flags["watchers"], "")) // 0 for other workloads
	layout := plan.WatchLayout{Streams: streams, Clients: len(r.Summary.Outages.Clients), LoadVersion: p.LoadVersion}
	c.WatchesPerClient = layout.PerClient()
	return c
}

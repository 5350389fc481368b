package archive

import (
	"github.com/reckon-bench/reckon/internal/result/conditions"
	"github.com/reckon-bench/reckon/results"
)

// Conditions returns what sets the run's experiment apart.
func (r *Record) Conditions() conditions.Conditions {
	p := r.Plan
	return conditions.OfRecord(results.PlanFile{
		Words: p.Words, Flags: p.Flags, Given: p.Given, Versions: p.Versions, Machine: p.Machine,
		FirstLeader: p.FirstLeader, Block: p.Block, Backend: r.Summary.Links.Backend,
	}, r.Summary.Setup, r.Summary.Strikes, r.Summary.Leaderships)
}

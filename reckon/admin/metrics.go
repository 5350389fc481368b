package admin

import (
	"context"

	"github.com/reckon-bench/reckon/reckon"
)

// A MetricQuerier is a System whose members' metrics can be read by name.
type MetricQuerier interface {
	// Measures returns an error if the members have no metric of that name.
	Measures(name string) error
	// Measure returns the member's metric, summed over its labels.
	Measure(ctx context.Context, m reckon.Member, name string, dial reckon.Dial) (float64, error)
}

package launch

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

// CheckLinks returns an error if the fabric that --links names cannot carry out the plan, on any machine.
func CheckLinks(p *plan.Plan) error {
	if p.Options.Links != "netem" {
		return nil
	}
	if err := preview.CheckNetem(p); err != nil {
		return fmt.Errorf("--links netem: %w; use --links userspace or auto", err)
	}
	return nil
}

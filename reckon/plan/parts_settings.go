package plan

import (
	"errors"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// setUpNewSettings tells each version of the system the settings with which a fault restarts its members.
func (p *Parts) setUpNewSettings() error {
	var all []flags.Assignments
	for _, f := range p.Faults {
		all = append(all, reckon.FaultInfoOf(f.Value).NewSettings...)
	}
	if all = slices.CompactFunc(all, slices.Equal); len(all) > 1 {
		return errors.New("faults restart the nodes with different settings, and a run can change them only once")
	}
	for _, s := range []reckon.System{p.System, p.Next} {
		if r, ok := s.(admin.System); ok && len(all) > 0 {
			r.SetNewSettings(all[0])
		}
	}
	return nil
}

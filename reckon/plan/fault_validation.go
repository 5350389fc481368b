package plan

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon"
)

// ValidateFault returns an error if the fault rejects the setting. A fault that is neither a Validator nor a Targeter
// rejects a target, which it would ignore.
func ValidateFault(f reckon.Fault, s reckon.Setting) error {
	switch f := f.(type) {
	case reckon.Validator:
		return f.Validate(s)
	case reckon.Targeter:
		return nil
	}
	if s.Target != "" && !s.Recorded {
		return fmt.Errorf("target %s: this fault takes no target; leave it out, or give the fault a method Targets",
			s.Target)
	}
	return nil
}

func (p *Plan) validateFaults() error {
	for _, f := range p.Faults {
		if err := ValidateFault(f.Value, p.afterWarmup()); err != nil {
			return fmt.Errorf("fault %s: %w", f.Name, err)
		}
	}
	return nil
}

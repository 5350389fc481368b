package faults

import (
	"math/rand/v2"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// In a comma list none adds nothing: none,leader is the same as leader, so that scripts may join
// lists.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "none",
		Summary: "inject nothing, as a baseline",
		Traits:  reckon.ProcessOnly,
		Doc:     "no fault: the baseline for all others; in a list with others it adds nothing",
		Source:  "the run that every other is compared with",
		New:     func(*pflag.FlagSet) reckon.Fault { return none{} },
	})
}

type none struct{}

var _ reckon.Validator = (*none)(nil)

func (none) Validate(s reckon.Setting) error { return requireNoTarget(s) }

func (none) Strikes(reckon.Setting, *rand.Rand) []reckon.Strike { return nil }

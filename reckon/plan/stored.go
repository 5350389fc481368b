package plan

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/link"
)

// The code in this file makes plans from the flags of a stored run, either to read that run or to repeat it.

// Again makes the plan of another run with the flags of a stored one. They have today's meaning, and are refused if a
// command line with them would be. effective has every flag with its value, and given names those that the user set.
func Again(w Args, effective Flags, given []string, simulated bool) (*Plan, error) {
	assembled, err := assemble(w, withUnrecordedFlags(w, effective, simulated), given)
	if err == nil {
		err = assembled.checkContradiction()
	}
	if err != nil {
		return nil, err
	}
	assembled.Simulated = simulated
	p, err := Of(assembled)
	if err != nil {
		return nil, err
	}
	if simulated {
		err = p.checkSimulatedCongestion()
	}
	return p, err
}

// Stored is Again for a run that is only read. What would keep it from starting today is no error, but its Refusal.
// links returns the links that the run had, given those that its flags mean today. If it is nil, they are the same.
func Stored(
	w Args, effective Flags, given []string, simulated bool, links func(link.Matrix) link.Matrix,
) (*Plan, error) {
	assembled, err := assemble(w, withUnrecordedFlags(w, effective, simulated), given)
	if err != nil {
		return nil, err
	}
	assembled.Simulated = simulated
	assembled.Recorded = true
	return build(assembled, links)
}

// withUnrecordedFlags adds what a run had in effect, if it was recorded before a flag existed.
func withUnrecordedFlags(w Args, recorded Flags, simulated bool) Flags {
	all := Flags{}
	maps.Copy(all, recorded)
	if all[link.CongestionFlag] == nil && !simulated {
		all[link.CongestionFlag] = []string{link.CongestionHost}
	}
	if all["app-rules"] == nil && slices.Contains(strings.Split(w.Workload, ","), "app") {
		all["app-rules"] = []string{"false"}
	}
	return all
}

// refuse returns the reason not to start the run, which may be nil. If the run is only read, it notes the reason and
// returns nil.
func (p *Plan) refuse(reason error) error {
	if !p.Recorded {
		return reason
	}
	p.Refusal = cmp.Or(p.Refusal, reason)
	return nil
}

// UseStoredInjections replaces the injections with those that a stored run had. They have no Inject.
func (p *Plan) UseStoredInjections(stored []Injection) {
	p.Injections = stored
	p.HasOtherFaults = true
}

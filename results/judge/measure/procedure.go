package measure

import "math"

// ProcedureTime is the name of the measure of an operator's procedures.
const ProcedureTime = "procedure time"

// procedures is how long the faults took that are an operator's procedure.
var procedures = []Measure{{
	Name: ProcedureTime, kind: kindDuration, of: procedureTime, needsFault: true,
	Doc: "longest time from the first action of a backup, replacement, defragmentation or reconfiguration to its " +
		"completion, without planned waits",
	needs: "the fault backup, replace-member, add-learner, defrag or reconfigure", never: "it was not completed",
	untilEnd: func(o Outcome) (float64, int) { return o.Procedure.Took, 0 },
}}

// procedureTime is unbounded if a procedure was not completed. Outcome.cutOff leaves that so: the run waits for a
// procedure after the load, so an unfinished one misses every limit.
func procedureTime(o Outcome) (float64, int) {
	switch {
	case o.Procedure == nil:
		return math.NaN(), 0
	case o.Procedure.Unfinished:
		return math.Inf(1), 0
	}
	return o.Procedure.Took, 0
}

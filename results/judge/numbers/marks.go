package numbers

// A Mark says how an operation counts in the latencies, the unanswered share and the SLO.
type Mark struct {
	// Measured is false outside the load, in its warm-up, and if an early end of the load cancelled the operation.
	// The other fields are zero in that case.
	Measured   bool
	Unanswered bool
	Phase      string // one of PhaseNames
}

// Marks returns the mark of each operation, in the order of the record.
func (oc *opOutcomes) Marks() []Mark {
	slo, _ := oc.sloLimit()
	marks := make([]Mark, oc.rec.H.Len())
	for i, o := range oc.rec.sloOps(slo) {
		p := oc.window.phaseOf(o.Due, o.Return)
		marks[i] = Mark{Measured: true, Unanswered: !oc.Served(i, o), Phase: PhaseNames[p]}
	}
	return marks
}

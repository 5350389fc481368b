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
func (r *Reading) Marks() []Mark {
	slo, _ := r.sloLimit()
	marks := make([]Mark, r.H.Len())
	for i, o := range r.sloOps(slo) {
		marks[i] = Mark{Measured: true, Unanswered: !r.Served(i, o), Phase: PhaseNames[r.phaseOf(o.Due, o.Return)]}
	}
	return marks
}

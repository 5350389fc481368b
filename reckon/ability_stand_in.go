package reckon

// A StandInChooser is a system without a leader, whose seed picks the node that faults take for one.
type StandInChooser interface {
	// ChooseStandIns names the first such node. The seed replaces the run's in picking its successors.
	ChooseStandIns(first string, seed uint64)
}

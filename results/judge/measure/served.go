package measure

// ServedAll reports whether the measure is a throughput or goodput that kept up with the operations that were sent in
// its phase. In an open loop, a higher value then only shows a backlog from an earlier phase.
func (m Measure) ServedAll(o Outcome) bool {
	if m.whole != nil {
		worst, ok := m.worstSlice(o)
		return ok && m.whole.ServedAll(worst)
	}
	if m.kind != kindThroughput {
		return false
	}
	p := m.selects.phase
	answers := opSet{phase: p}.answers(o)
	if answers == nil {
		return false
	}
	rate, _ := m.of(o)
	sent := float64(answers.Sent) / p.seconds(o)
	missedNone := answers.Unanswered == 0
	if m.ByLimit {
		percent, _ := shareWithinSLO(p)(o)
		missedNone = percent == 100
	}
	offered := min(sent, o.Throughput.Offered)
	if o.hasUnevenLoad() {
		offered = sent
	}
	// Operations that are in flight when a phase ends are acknowledged in the next one.
	return rate >= sent || (missedNone && rate*nearly >= offered)
}

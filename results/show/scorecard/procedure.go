package scorecard

import (
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

func procedureRows(r run) []Row {
	p := r.Procedure
	if p == nil {
		return nil
	}
	detail := p.Fault + ", without planned waits"
	if p.Unfinished {
		detail = p.Fault + ", not completed"
	}
	value := headline.MarkedLength(p.Took, p.Unfinished, false)
	return []Row{{labelOf(measure.ProcedureTime), value, detail, levelIf(p.Unfinished, Warning)}}
}

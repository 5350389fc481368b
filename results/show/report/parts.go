package report

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// A partRow has the outages, the latency and the errors of a part.
type partRow struct{ Name, Gap, From, To, Usual, Reads, Writes, Missed, P50, P99, Errors string }

// partRows lists the outage of all operations, of reads and writes, and of every part.
func partRows(s results.Summary) []partRow {
	total := s.Unavailability.Total()
	o := s.Outages
	all := rowOf("all", &total)
	all.Reads = gapCell(o.Reads)
	all.Writes = gapCell(o.Writes)
	if s.Degradation != nil {
		all.Missed = missedCell(s.Degradation.WithinSLO.During)
	}
	all.setLoad(s.Latency.All, s.Answers.All)
	byName := map[[2]string]results.Slice{}
	for _, slice := range s.Slices {
		if slice.Kind == "" {
			byName[[2]string{string(slice.Label), slice.Name}] = slice
		}
	}
	rows := []partRow{all}
	for _, group := range []struct {
		what  string
		label results.SliceLabel
		parts []results.Part
	}{
		{"client ", results.ByClient, o.Clients}, {"through ", results.ByNode, o.Members},
		{"", results.ByRegion, o.Regions},
	} {
		for i := range group.parts {
			p := &group.parts[i]
			r := rowOf(group.what+p.Name, &p.Gap)
			if p.Region != "" {
				r.Name += ", " + p.Region
			}
			r.Reads = gapCell(p.Reads)
			r.Writes = gapCell(p.Writes)
			r.Missed = missedCell(p.WithinSLO.During)
			slice := byName[[2]string{string(group.label), p.Name}]
			r.setLoad(slice.Latency.All, slice.Answers.All)
			rows = append(rows, r)
		}
	}
	return rows
}

// setLoad sets the latency and the errors of the whole load. Either argument may be nil.
func (r *partRow) setLoad(latency *results.Quantiles, answers *results.AnswerStats) {
	r.P50 = "-"
	r.P99 = "-"
	r.Errors = "-"
	if latency != nil {
		r.P50 = human.Length(latency.P50)
		r.P99 = human.Length(latency.P99)
	}
	if answers != nil {
		r.Errors = human.ShareCell(answers.UnansweredShare())
	}
}

func rowOf(name string, g *results.Gap) partRow {
	r := partRow{Name: name, Gap: "-", From: "-", To: "-", Usual: "-", Reads: "-", Writes: "-", Missed: "-"}
	if g.Usual == nil { // nothing was asked
		return r
	}
	r.Gap = gapCell(g)
	r.From = seconds(g.At[0])
	r.To = seconds(g.At[1])
	r.Usual = human.Length(*g.Usual)
	if g.Lasted {
		r.To += " (end)"
	}
	return r
}

func gapCell(g *results.Gap) string {
	if g == nil {
		return "-"
	}
	return human.Length(g.Length)
}

func missedCell(s *results.Share) string {
	if s == nil {
		return "-"
	}
	return human.ShareCell(1 - s.Ratio)
}

// otherStagesNote returns a sentence about the preload and final reads, which the checks count and the load's numbers
// do not.
func otherStagesNote(s results.Summary) string {
	p := s.Stages.Preload
	f := s.Stages.Final
	if p.Offered+f.Offered == 0 {
		return ""
	}
	return fmt.Sprintf("These numbers are of the load; "+
		"the checks also count the %s writes acknowledged in the preload, and %s final reads.",
		human.Count(p.Writes), human.Count(f.Offered))
}

package scorecard

import (
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
)

func busiestLinkRows(r run) []Row {
	l := r.Bottlenecks.Link
	if l == nil || !l.Full {
		return nil
	}
	limit := strings.TrimPrefix(link.Shape{Rate: uint64(l.Limit)}.String(), "rate ")
	detail := "of " + limit + " from " + l.Name
	if strings.Contains(l.Name, ">") {
		detail = "of " + limit + " on " + l.Name
	}
	detail = joinDetails(detail, phaseText(l.Phase))
	return []Row{{Label: labelOf("busiest link"), Value: human.Share(l.Used), Detail: detail}}
}

func backlogRows(r run) []Row {
	b := r.Bottlenecks.Backlog
	if b == nil || !b.Full {
		return nil
	}
	detail := joinDetails("unsent on "+b.Path, human.Share(b.Retransmitted)+" retransmitted", phaseText(b.Phase))
	return []Row{{Label: labelOf("tcp backlog"), Value: human.Size(b.Unsent), Detail: detail}}
}

func slowestDiskRows(r run) []Row {
	d := r.Bottlenecks.Disk
	if d == nil || !d.Full {
		return nil
	}
	detail := joinDetails("per fsync on "+d.Node, phaseText(d.Phase))
	return []Row{{Label: labelOf("slowest disk"), Value: human.Length(d.Fsync), Detail: detail}}
}

// phaseText returns "during the fault" for "during", and "" for the whole load.
func phaseText(phase string) string {
	switch phase {
	case "":
		return ""
	case "between":
		return "between the faults"
	}
	return phase + " the fault"
}

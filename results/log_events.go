package results

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
)

// eventLines yields what reckon did, and the exits that it saw. If the nodes have no logs, it also yields the changes
// of leader.
func (l *Logs) eventLines(yield func(LogLine) bool) {
	var lines []LogLine
	showsLeaders := len(l.nodes()) == 0
	for _, e := range l.events {
		line := LogLine{At: e.At - l.loadStart, Source: LogReckon, Level: LogFault}
		switch {
		case e.Kind == history.Injected:
			line.At -= e.Attempt() // nodes react as soon as the injection begins
			line.Message = strings.TrimSuffix("injected "+e.Subject+": "+e.Detail, ": ")
		case e.Kind == history.Healed:
			line.Message = "end of fault " + e.Subject
		case e.Kind == history.Missed:
			line.Message = "missed " + e.Subject + ": " + e.Detail
		case e.Kind == history.Phase:
			line.Level = "info"
			line.Message = "phase " + e.Subject
		case e.Kind == history.Ended, e.Kind == apprecord.Kind && e.Step == apprecord.Exited:
			line.Level = "warn"
			line.Message = e.Subject + " exited"
		case e.Kind == history.Leads && showsLeaders && e.Subject == "":
			line.Level = "warn"
			line.Message = "no leader"
		case e.Kind == history.Leads && showsLeaders:
			line.Level = "info"
			line.Message = fmt.Sprintf("%s is leader at term %d", e.Subject, e.Term())
		default:
			continue
		}
		lines = append(lines, line)
	}
	slices.SortStableFunc(lines, byTime)
	slices.Values(lines)(yield)
}

func byTime(a, b LogLine) int { return cmp.Compare(a.At, b.At) }

package results

import (
	"slices"
	"sort"
	"strings"
	"sync"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// BecameLeader reports whether a node logged that it won an election.
func (l LogLine) BecameLeader() bool {
	return strings.HasPrefix(l.Message, l.Source+" became leader at term ")
}

// becameCandidate reports whether a node logged that it asks for votes or pre-votes.
func (l LogLine) becameCandidate() bool {
	state, ok := strings.CutPrefix(l.Message, l.Source+" became ")
	return ok && strings.HasPrefix(strings.TrimPrefix(state, "pre-"), "candidate at term ")
}

// Failovers splits the run's outages, and the gap of a failover that was none. gap may be nil.
func (l *Logs) Failovers(s Summary, gap *Downtime) []Election {
	outages := s.Findings.Outages
	if gap != nil {
		outages = []Downtime{*gap}
	}
	all := l.Elections(outages, s.Outages.NoMajority)
	for i := range all {
		separateWait(&all[i], s)
		all[i].BeforeFault = millisBeforeFault(all[i], s.Injections)
	}
	return all
}

// millisBeforeFault returns how much of the detection passed before a fault took the leader.
func millisBeforeFault(e Election, injections []Injection) float64 {
	campaigned := e.Elected - e.Voting/1e3
	began := campaigned - e.Detection/1e3
	first := campaigned
	for _, k := range injections {
		if k.TookLeader && k.TookEffect() && (k.Healed == nil || *k.Healed > began) {
			first = min(first, *k.Acted)
		}
	}
	if first == campaigned { // no such fault came before the campaign
		return 0
	}
	return stats.Round(1e3*max(0, first-began), 3)
}

// separateWait takes out of catching up the time in which clients waited for a node that a fault kept away.
func separateWait(e *Election, s Summary) {
	hasElection := func(at [2]float64) bool { return at[0] <= e.Elected && e.Elected <= at[1] }
	i := slices.IndexFunc(s.Unavailability.Outages, func(o Outage) bool { return hasElection(o.At) })
	if i < 0 {
		return
	}
	node := s.Unavailability.Outages[i].Through
	hitsNode := func(k Injection) bool {
		return k.InForce(e.Elected) && k.Action != nil && slices.Contains(k.Action.Hosts, node)
	}
	for _, m := range s.Outages.Members {
		j := slices.IndexFunc(m.Unable, hasElection)
		if m.Name == node && j >= 0 && slices.ContainsFunc(s.Injections, hitsNode) {
			e.Awaited = node
			e.Wait = min(e.CatchUp, stats.Round(1e3*(m.Unable[j][1]-e.Elected), 3))
			e.CatchUp = stats.Round(e.CatchUp-e.Wait, 3)
		}
	}
}

// Elections splits each outage of all clients in which exactly one leader was elected. It skips an outage in which
// there was no majority at some time, because nobody could be elected then.
func (l *Logs) Elections(outages []Downtime, noMajority [][2]float64) (all []Election) {
	changes := sync.OnceValue(l.roleChanges)
	for _, d := range outages {
		if d.Scope != OfAll || d.Lasted || d.Possibly || Overlap(d.Span(), noMajority...) > 0 {
			continue
		}
		lines := changes()
		first := sort.Search(len(lines), func(i int) bool { return lines[i].At.Seconds() >= d.From })
		end := sort.Search(len(lines), func(i int) bool { return lines[i].At.Seconds() > d.To() })
		lines = lines[first:max(first, end)]
		won := slices.IndexFunc(lines, LogLine.BecameLeader)
		if won < 1 || slices.ContainsFunc(lines[won+1:], LogLine.BecameLeader) {
			continue
		}
		campaigned := lines[0].At.Seconds()
		elected := stats.Round(lines[won].At.Seconds(), 9)
		if slices.ContainsFunc(all, func(e Election) bool { return e.Elected == elected }) {
			continue // the writes, for example, have a longer outage around the same election
		}
		millis := func(from, to float64) float64 { return stats.Round(1e3*(to-from), 3) }
		all = append(all, Election{
			Leader: lines[won].Source, Elected: elected, Detection: millis(d.From, campaigned),
			Voting: millis(campaigned, elected), CatchUp: millis(elected, d.To()),
		})
	}
	return all
}

// roleChanges returns the lines in which nodes became candidates or leaders, in order of time.
func (l *Logs) roleChanges() (lines []LogLine) {
	for _, node := range l.nodes() {
		for line := range l.fileLines(node, " became ") {
			if line.BecameLeader() || line.becameCandidate() {
				lines = append(lines, line)
			}
		}
	}
	slices.SortStableFunc(lines, byTime)
	return lines
}

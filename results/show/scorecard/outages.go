package scorecard

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// outageRows shows the outages that clients had, the longest first. Without a certain one it shows the longest gap.
func outageRows(r run) (rows []Row) {
	if r.Ops.Offered == 0 {
		return nil
	}
	if r.Findings.LongestOutage() == nil {
		row := Row{Label: "outage", Value: "none", Detail: "longest gap " + human.Length(longestGap(*r.Summary))}
		if r.Findings.MayHideOutage() {
			row.Value = headline.UncertainMark
		}
		if c := results.Worst(r.Outages.Clients); c != nil && isUnclearForPart(r) && c.Length > longestGap(*r.Summary) {
			row.Detail += ", but " + human.Length(c.Length) + " for " + c.Place()
		}
		rows = append(rows, row)
	}
	ofClients := slices.DeleteFunc(slices.Clone(r.Findings.Outages), results.Downtime.IsOfNode)
	return append(rows, listRows(r, "outages", ofClients, func(d results.Downtime) Row { return outageRow(r, d) })...)
}

func isUnclearForPart(r run) bool {
	return r.Findings.Gap != nil && r.Findings.Gap.Unclear == results.UnclearPart
}

// downtimeRows shows the union of several outages and failovers. It also shows a downtime that unclear gaps leave open.
func downtimeRows(r run) []Row {
	outages := len(r.Findings.ClientOutages())
	failovers := len(measure.ShortFailover(r.Unavailability, r.Leaders.List, r.Injections))
	m, _ := measure.Find(measure.Downtime)
	downtime := m.Read(measure.From(*r.Summary))
	uncertainty := downtime.Uncertainty()
	if outages+failovers < 2 && uncertainty == "" {
		return nil
	}
	var counts []string
	if outages > 0 {
		counts = append(counts, human.CountOf(outages, "outage"))
	}
	if failovers > 0 {
		counts = append(counts, human.CountOf(failovers, "failover"))
	}
	detail := uncertainty
	if len(counts) > 0 {
		detail = joinDetails("in "+strings.Join(counts, " and "), uncertainty)
	}
	return []Row{{Label: m.Printed, Value: headline.ReadingText(downtime, m.Unit), Detail: detail}}
}

func nodeOutageRows(r run) (rows []Row) {
	for _, d := range r.Findings.Outages {
		onlyProbes := d.Kind == "reads" && r.Outages.Reads == nil // the load has no reads
		if d.IsOfNode() && !onlyProbes {
			rows = append(rows, outageRow(r, d))
		}
	}
	return rows
}

// outageRow shows one outage.
func outageRow(r run, d results.Downtime) Row {
	whose := cmp.Or(headline.AffectedPart(*r.Summary, d), "all clients")
	row := Row{Label: measure.Outage, Value: outageLength(d), Detail: whose}
	if d.IsOfNode() {
		row.Label = "node outage"
	}
	row.Detail = joinDetails(row.Detail, when(*r.Summary, d))
	if r.verbose {
		row.Detail = joinDetails(row.Detail, faultsOf(*r.Summary, d))
	}
	row.Detail = joinDetails(row.Detail, disturbanceMark(r, d.Span()))
	return row
}

func outageLength(d results.Downtime) string {
	return headline.MarkedLength(d.Length, d.Lasted, d.Possibly)
}

// longestGap returns the longest wait of all clients in a run without an outage, in milliseconds.
func longestGap(s results.Summary) float64 {
	if g := s.Findings.Gap; g != nil {
		return g.Length
	}
	return s.Unavailability.LongestGap
}

// when returns when an outage began: "from 10.0 s". One that precedes its fault only by the operations that were then
// in flight begins with that fault.
func when(s results.Summary, d results.Downtime) string {
	from := d.From
	if d.Injection != nil && *d.Injection < len(s.Injections) && s.Injections[*d.Injection].Acted != nil {
		acted := *s.Injections[*d.Injection].Acted
		usual := s.Latency.Before
		wasInFlight := usual == nil || 1e3*(acted-d.From) <= usual.Max
		if wasInFlight && !headline.BeganBefore(&s, d, acted) {
			from = max(from, acted)
		}
	}
	return "from " + instant(from)
}

func slowGapRows(r run) (rows []Row) {
	for _, g := range r.Findings.Short {
		rows = append(rows, Row{Label: "slow", Value: human.Length(g.Length()), Detail: joinDetails(
			cmp.Or(g.Kind, "all clients"), "from "+instant(g.At[0]), human.Share(g.Lost)+" never answered")})
	}
	return rows
}

// notAnsweringRows shows for how long each node did not answer in total, whether or not its process ran.
func notAnsweringRows(r run) []Row {
	var nodes []string
	for _, m := range nodesDown(r) {
		name := m.Member
		if keptAnsweringReads(r, m) {
			name += " (writes)"
		}
		switch {
		case m.Length > 0:
			nodes = append(nodes, name+" "+headline.MarkedLength(m.Length, m.Lasted, false))
		case m.Possibly > 0:
			nodes = append(nodes, name+" "+headline.MarkedLength(m.Possibly, false, true))
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	row := Row{Label: "not answering", Value: human.JoinFirst(nodes, r.shownCount(len(nodes)))}
	if slices.ContainsFunc(r.Injections, func(k results.Injection) bool { return cutsAllClients(r, k) }) {
		row.Detail = "includes the time in which all clients were cut off"
	}
	return []Row{row}
}

// nodesDown returns the nodes that did not answer. Unless the card is verbose, it omits those that were only silent
// while a client reconnected.
func nodesDown(r run) []results.MemberDown {
	return slices.DeleteFunc(slices.Clone(r.Findings.Members), func(down results.MemberDown) bool {
		i := slices.IndexFunc(r.Outages.Members, func(p results.Part) bool { return p.Name == down.Member })
		if r.verbose || i < 0 || len(r.Outages.Members[i].Unable) > 0 {
			return false
		}
		gaps := slices.Concat(r.Outages.Members[i].Outages, r.Outages.Members[i].Possible)
		return len(gaps) > 0 && !slices.ContainsFunc(gaps, func(at [2]float64) bool { return !isReconnect(r, at) })
	})
}

// isReconnect reports whether the time is the rest of the outage of a client that was cut off. TCP doubles its pauses,
// so it resumes after a cut within about the length of that cut.
func isReconnect(r run, at [2]float64) bool {
	followsCut := func(cut [2]float64) bool { return cut[1]-results.JustThen <= at[0] && at[1]-cut[1] <= cut[1]-cut[0] }
	return slices.ContainsFunc(r.Findings.Outages, func(d results.Downtime) bool {
		includesTime := d.Scope == results.OfClient && !d.Lasted && at[1] <= d.To()+results.JustThen
		return includesTime && slices.ContainsFunc(clientCuts(r, d), followsCut)
	})
}

// clientCuts returns the times in which the client of the outage was cut off: from every node, which is what the
// measures of nodes leave out, or on the smaller side of a partition.
func clientCuts(r run, d results.Downtime) (cuts [][2]float64) {
	for _, c := range r.Outages.Clients {
		if c.Name == d.Of {
			cuts = slices.Clone(c.CutOff)
		}
	}
	if d.Injection != nil {
		if k := r.Injections[*d.Injection]; k.CutOff(d.Of) && k.Healed != nil {
			cuts = append(cuts, [2]float64{*k.Acted, *k.Healed})
		}
	}
	return cuts
}

// cutsAllClients reports whether the injection separated exactly the clients from all nodes.
func cutsAllClients(r run, k results.Injection) bool {
	var clients []string
	for _, c := range r.Outages.Clients {
		clients = append(clients, c.Name)
	}
	if k.Action == nil || k.Action.Rest != "all others" {
		return false
	}
	return slices.Equal(k.Action.Hosts, clients) || slices.Equal(k.Action.From, clients)
}

// keptAnsweringReads reports whether the node answered reads from its own state for most of its downtime.
func keptAnsweringReads(r run, down results.MemberDown) bool {
	i := slices.IndexFunc(r.Outages.Members, func(p results.Part) bool { return p.Name == down.Member })
	if !r.Outages.LocalReads || i < 0 {
		return false
	}
	node := r.Outages.Members[i]
	return node.Reads != nil && node.Writes != nil && 2*down.Reads < down.Length
}

// leaderlessRows shows the total time without a leader or a majority that no outage covers, as under a sparse load.
func leaderlessRows(r run) []Row {
	spans := r.Findings.Unfelt
	if len(spans) == 0 {
		return nil
	}
	seconds := 0.0
	for _, at := range spans {
		seconds += at[1] - at[0]
	}
	return []Row{{
		Label: "no leader", Value: human.Length(1e3 * seconds), Detail: "or no majority, outside the outages",
	}}
}

// maxQuoted is how many characters of a process's last words a row quotes.
const maxQuoted = 160

func exitRows(r run) []Row {
	return listRows(r, "process exits", r.Findings.Exits, func(e results.Exit) Row {
		return Row{"process exit", e.Member + " at " + instant(e.At), human.Line(e.Why, maxQuoted), Warning}
	})
}

func leaderChangeRows(r run) []Row {
	if r.Findings.Changes == nil {
		return nil
	}
	row := Row{Label: labelOf(measure.LeaderChanges), Value: human.Count(*r.Findings.Changes)}
	m, _ := measure.Find("election rounds") // a test has this row
	if rounds := m.Read(measure.From(*r.Summary)).Value; rounds > float64(*r.Findings.Changes) {
		row.Detail = "in " + human.CountOf(int(rounds), "election round")
	}
	if late := r.Leaders.ChangesBetween(r.LoadEnd, math.Inf(1)); late > 0 {
		row.Detail = joinDetails(row.Detail, human.Count(late)+" after the load")
	}
	return []Row{row}
}

func defragmentationRows(r run) []Row {
	d := r.Findings.Defragmented
	if d == nil {
		return nil
	}
	detail := d.Member + ", the longest of " + human.Count(len(r.Defragmentations))
	return []Row{{Label: "defragmentation", Value: human.Length(d.Took), Detail: detail}}
}

package plot

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/show/scorecard"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// clientsFlag counts the clients of a star, and those in each region of a WAN.
const clientsFlag = "number-clients"

// sectionDetails describes the clients, links and flags of a section, as far as all its runs agree.
func (o *overview) sectionDetails(section report.Section) string {
	var clients, delays, impairments []string
	for _, r := range runsWith(o.group.runs, "topology", section.Topology) {
		if setup := r.Setup(); setup.LinkLatency != nil {
			clients = append(clients, clientsText(r))
			delays = append(delays, "links "+scorecard.LengthRange(*setup.LinkLatency)+" one way")
			impairments = append(impairments, setup.Impairments)
		}
	}
	flags := strings.Fields(history.Printable(section.Flags))
	if commonText(clients) != "" {
		flags = slices.DeleteFunc(flags, func(f string) bool { return strings.HasPrefix(f, clientsFlag+"=") })
	}
	parts := []string{commonText(clients), commonText(delays), commonText(impairments)}
	parts = slices.DeleteFunc(parts, func(part string) bool { return part == "" })
	return strings.Trim(strings.Join(parts, ", ")+"; "+strings.Join(flags, " "), "; ")
}

// commonText returns the text that all are, or "".
func commonText(texts []string) string {
	if distinct := slices.Compact(slices.Clone(texts)); len(distinct) == 1 {
		return distinct[0]
	}
	return ""
}

// clientsText returns the total of a run's clients, or "" if that is not known.
func clientsText(r compare.Run) string {
	n, err := strconv.Atoi(valueOf(r, clientsFlag))
	if err != nil {
		return ""
	}
	if regions := r.Setup().Regions; regions != nil {
		isNode := func(host string) bool { return !strings.HasPrefix(host, "c") }
		n = len(slices.DeleteFunc(slices.Collect(maps.Keys(*regions)), isNode))
	}
	return human.CountOf(n, "client")
}

// timingNotes says how long the runs' load was, and in which part of it they had faults.
func timingNotes(runs []compare.Run) (notes []string) {
	var loads []float64
	for _, r := range runs {
		if seconds, _ := compare.Size(valueOf(r, "duration")); seconds > 0 {
			loads = append(loads, seconds)
		}
	}
	length := func(seconds float64) string { return human.Length(1e3 * seconds) }
	if len(loads) > 0 {
		notes = append(notes, "Load: "+rangeText(loads, length)+".")
	}
	var times, parts []string
	faults := map[string][]string{}      // by their time
	runsAt := map[string][]compare.Run{} // likewise
	for _, g := range groups(runs, []string{"fault"}) {
		from, to, _ := faultSpan(g.runs)
		if from == "" {
			continue
		}
		span := from + " " + to
		if faults[span] == nil {
			times = append(times, span)
		}
		faults[span] = append(faults[span], g.name)
		runsAt[span] = append(runsAt[span], g.runs...)
	}
	slices.SortStableFunc(times, func(a, b string) int { return len(faults[b]) - len(faults[a]) })
	named := 0
	for i, span := range times {
		when := faultTime(runsAt[span])
		if i > 0 { // the most common time needs no names
			named += len(faults[span])
			when = strings.Join(faults[span], " and ") + " " + when
		}
		parts = append(parts, when)
	}
	if named > maxNamed {
		parts = []string{faultTime(runs)}
	}
	if len(parts) > 0 {
		notes = append(notes, "Faults: "+strings.Join(parts, ", but ")+".")
	}
	return notes
}

// faultTime returns "from 5 to 13 s" if the faults of all runs begin and end together, and else "between 5 and 13 s".
func faultTime(runs []compare.Run) string {
	from, to, isCommon := faultSpan(runs)
	if isCommon {
		return "from " + from + " to " + to + " s"
	}
	return "between " + from + " and " + to + " s"
}

// faultSpan returns the seconds at which the first fault of any run began and the last ended, or "" if there were none.
// isCommon reports whether those are the same in all runs.
func faultSpan(runs []compare.Run) (from, to string, isCommon bool) {
	var starts, ends []float64
	for _, r := range runs {
		if spans := faultSpans(r.Conditions().Injections); len(spans) > 0 {
			last := slices.MaxFunc(spans, func(a, b canvas.Span) int { return cmp.Compare(a.To, b.To) })
			starts = append(starts, spans[0].From)
			ends = append(ends, last.To)
		}
	}
	if len(starts) == 0 {
		return "", "", false
	}
	text := func(seconds float64) string { return strings.TrimSuffix(human.Fixed(seconds, 1), ".0") }
	from = text(slices.Min(starts))
	to = text(slices.Max(ends))
	return from, to, from == text(slices.Max(starts)) && to == text(slices.Min(ends))
}

package plots

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/internal/result/matrixtable"
	"github.com/reckon-bench/reckon/internal/result/scorecard"
	"github.com/reckon-bench/reckon/internal/syntax/wording"
	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/compare"
)

// clientsFlag counts the clients of a star, and those in each region of a WAN.
const clientsFlag = "number-clients"

// sectionDetails describes the clients, links and flags of a section, as far as all its runs agree.
func (o *overview) sectionDetails(section matrixtable.Section) string {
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
	return wording.Count(n, "client")
}

// timingNotes says how long the runs' load was, and in which part of it they had faults.
func timingNotes(runs []compare.Run) (notes []string) {
	var loads, times []float64
	for _, r := range runs {
		if seconds, _ := compare.Size(valueOf(r, "duration")); seconds > 0 {
			loads = append(loads, seconds)
		}
		for _, span := range faultSpans(r.Conditions().Strikes) {
			times = append(times, span.From, span.To)
		}
	}
	length := func(seconds float64) string { return amount.Length(1e3 * seconds) }
	if len(loads) > 0 {
		notes = append(notes, "Load: "+rangeText(loads, length)+".")
	}
	if len(times) > 0 {
		from, to := amount.Fixed(slices.Min(times), 1), amount.Fixed(slices.Max(times), 1)
		notes = append(notes, "Faults: from "+strings.TrimSuffix(from, ".0")+" to "+strings.TrimSuffix(to, ".0")+" s.")
	}
	return notes
}

package plot

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/show/scorecard"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A captioner writes the caption of a finished sheet.
type captioner struct {
	*frame
	isOverview bool
	hasWindows bool
	window     time.Duration
}

// captionSuffix ends the name of the file with a figure's caption.
const captionSuffix = ".caption.txt"

// text returns what a paper must say about the figure, one sentence in each line. The first is its title.
func (c *captioner) text() string {
	lines := slices.Concat([]string{c.chart.Title + ".", c.setupText()}, c.differingSetupLines(), []string{
		c.linksText(), c.fabricText(), c.clientText(), c.argumentsText(), c.faultsText(),
	})
	if !c.isOverview {
		lines[0] = c.axesText()
		lines = append(lines, c.runsText(), c.sloText())
	}
	lines = slices.DeleteFunc(lines, func(line string) bool { return line == "" })
	if c.hasWindows {
		lines = append(lines, "Each value covers "+human.Length(c.window.Seconds()*1e3)+".")
		if c.Window == 0 && len(faultStarts(c.group.runs...)) > 0 {
			lines = append(lines, "A window begins at each injection, so some are shorter or longer.")
		}
	}
	for _, note := range slices.Concat(c.explanations, c.notes) {
		if !slices.Contains(lines, note) {
			lines = append(lines, note)
		}
	}
	return history.Printable(strings.Join(lines, "\n")) + "\n"
}

// axesText says what is drawn against what.
func (c *captioner) axesText() string {
	var parts, labels []string
	for i, p := range c.chart.Panels {
		label := p.Y
		if g := link.TrafficGroup(label); g == link.TrafficBetweenNodes || g == link.TrafficWithClients {
			label = "traffic of " + label
		}
		labels = append(labels, label)
		if x := p.Plot.X.Label.Text; i+1 == len(c.chart.Panels) || c.chart.Panels[i+1].Plot.X.Label.Text != x {
			parts = append(parts, strings.Join(labels, ", ")+" against "+x)
			labels = nil
		}
	}
	text := strings.Join(parts, "; ")
	var selection strings.Builder
	selection.WriteString(conditions.WithTypedTimelines(c.group.name))
	for _, name := range slices.Sorted(maps.Keys(c.Where)) {
		selection.WriteString(", " + name + " " + c.Where[name].String())
	}
	if selection.String() != "" {
		text += ", for " + strings.TrimPrefix(selection.String(), ", ")
	}
	title := []rune(text + ".")
	if !unicode.IsDigit(title[1]) { // p99 keeps its case
		title[0] = unicode.ToUpper(title[0])
	}
	return string(title)
}

// linksText gives the latencies of each topology, if they differ and so are not in the setup.
func (c *captioner) linksText() string {
	var parts, ranges []string
	for _, g := range groups(c.group.runs, []string{"topology"}) {
		var ms []float64
		for _, r := range g.runs {
			if ends := r.Setup().LinkLatency; ends != nil {
				ms = append(ms, ends[:]...)
			}
		}
		if len(ms) > 0 {
			ranges = append(ranges, scorecard.LengthRange([2]float64{slices.Min(ms), slices.Max(ms)}))
			parts = append(parts, g.name+" "+ranges[len(ranges)-1])
		}
	}
	if len(ranges) == 0 || strings.Contains(c.setupText(), "links "+ranges[0]) {
		return ""
	}
	return "Links, one way: " + strings.Join(parts, "; ") + "."
}

// fabricNames has what a caption calls the values of --links.
var fabricNames = map[string]string{
	"netem": "tc netem", "userspace": "reckon's switch", "direct": "reckon's switch (direct)",
}

// fabricText names what carried the packets of the real runs. Simulated and observed runs have no fabric.
func (c *captioner) fabricText() string {
	runs := compare.WholeRuns(c.group.runs)
	counts := map[string]int{}
	for _, r := range runs {
		if fabric := r.Conditions().Fabric; fabric != "" {
			counts[cmp.Or(fabricNames[fabric], fabric)]++
		}
	}
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		if counts[name] < len(runs) {
			name += " in " + human.CountOf(counts[name], "run")
		}
		parts = append(parts, name)
	}
	if len(parts) == 0 {
		return ""
	}
	return "Fabric: " + strings.Join(parts, "; ") + "."
}

// clientText says that reckon's etcd client is tuned, if any run used it. An application's outage may be longer.
func (c *captioner) clientText() string {
	runs := compare.WholeRuns(c.group.runs)
	tuned := slices.DeleteFunc(slices.Clone(runs), func(r compare.Run) bool { return !usesTunedClient(r) })
	if len(tuned) == 0 {
		return ""
	}
	subject := "Client"
	if len(tuned) < len(runs) {
		subject += " in " + human.CountOf(len(tuned), "run")
	}
	return subject + ": reckon's own, which is tuned to reconnect sooner than etcd's Go client does by default."
}

// usesTunedClient reports whether the run is real, and reached its store through reckon's etcd client. Every variant of
// etcd has the flag --client-keepalive. gossip serves etcd's API to the same client.
func usesTunedClient(r compare.Run) bool {
	hasEtcdAPI := valueOf(r, "client-keepalive") != "" || valueOf(r, "system") == "gossip"
	return hasEtcdAPI && valueOf(r, "client-cmd") == "" && r.Conditions().Simulator == 0
}

// faultLabel returns the user's name for a fault: its label, or else its argument.
func (l *layout) faultLabel(fault string) string {
	return cmp.Or(l.labels[labelKey{"fault", fault}], fault)
}

// setupFlags returns the flags that the run's setup names.
func setupFlags(r compare.Run) map[string]string {
	if flags := r.Setup().Flags; flags != nil {
		return *flags
	}
	return nil
}

// argumentsText names the arguments and the load of the runs, the flags that vary or select them, and those that the
// setup of any run names.
func (c *captioner) argumentsText() string {
	axes := []string{"system", "topology", "workload", "fault", "duration", "rate", "in-flight"}
	others := slices.Concat(slices.Collect(maps.Keys(c.varying)), slices.Collect(maps.Keys(c.Where)))
	for _, r := range c.group.runs {
		others = slices.AppendSeq(others, maps.Keys(setupFlags(r)))
	}
	for _, axis := range slices.Sorted(slices.Values(others)) {
		if !slices.Contains(axes, axis) {
			axes = append(axes, axis)
		}
	}
	var parts []string
	for _, axis := range axes {
		values := map[string]bool{}
		for _, r := range c.group.runs {
			switch value := setupFlags(r)[axis]; {
			case axis == conditions.TimelineFlag && value != "":
				values[results.Quote(conditions.TimelineText(valueOf(r, axis)))] = true
			case value != "" && c.varying[axis] == nil: // it is shortened, and has what the machine chose
				values[value] = true
			case axis != "rate" || !isClosedLoop(r):
				values[valueOf(r, axis)] = true
			}
		}
		delete(values, "")
		if len(values) > 0 {
			parts = append(parts, axis+" "+strings.Join(slices.SortedFunc(maps.Keys(values), compare.Natural), ", "))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return "Arguments: " + strings.Join(parts, "; ") + "."
}

// faultsText says what one injection of each fault did, and so how large the fault is by default.
func (c *captioner) faultsText() string {
	details := map[string]string{}
	for _, r := range c.group.runs {
		for _, k := range r.Conditions().Injections {
			if name := c.faultLabel(k.Fault); k.TookEffect() && !k.Control && details[name] == "" {
				details[name] = k.Detail
			}
		}
	}
	var parts []string
	for _, fault := range slices.Sorted(maps.Keys(details)) {
		parts = append(parts, fault+" ("+details[fault]+")")
	}
	if len(parts) == 0 {
		return ""
	}
	return "Faults, each with one of its injections: " + strings.Join(parts, "; ") + "."
}

func (c *captioner) runsText() string {
	runs := compare.WholeRuns(c.group.runs)
	var counts []int
	for _, g := range groups(runs, slices.DeleteFunc([]string{c.X, c.Color, c.Columns}, plotspec.IsSliceAxis)) {
		counts = append(counts, len(g.runs))
	}
	if len(counts) == 1 {
		return fmt.Sprintf("Runs: %d.", counts[0])
	}
	return fmt.Sprintf("Runs: %d, with %s for each of %d configurations.",
		len(runs), rangeText(counts, human.Count), len(counts))
}

func (c *captioner) sloText() string {
	var limits []float64
	for _, r := range c.group.runs {
		if limit := c.sloOf(r); limit > 0 {
			limits = append(limits, limit)
		}
	}
	switch {
	case len(limits) == 0:
		return "SLO: none."
	case slices.Min(limits) == slices.Max(limits):
		return sloNote(limits[0], len(compare.WholeRuns(c.group.runs)))
	}
	return "SLO: each run has its own, " + rangeText(limits, human.Length) + "."
}

// sloNote states the limit, in milliseconds, that a number of runs share.
func sloNote(limit float64, runs int) string {
	if runs == 1 {
		return "SLO: " + human.Length(limit) + "."
	}
	return "SLO: " + human.Length(limit) + " for all runs."
}

func rangeText[T cmp.Ordered](values []T, format func(T) string) string {
	return strings.Join(slices.Compact([]string{format(slices.Min(values)), format(slices.Max(values))}), " to ")
}

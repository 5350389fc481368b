package plot

import (
	"slices"

	"gonum.org/v1/plot/plotter"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// keepFirstRuns reduces each column to its first run. Repeats elect different leaders, so their traffic cannot be
// combined, and the other panels must show the same run.
func (tp *timePanels) keepFirstRuns() {
	kept := &group{name: tp.group.name}
	for _, v := range present(tp.group.runs, tp.Columns, tp.valuesOr(tp.Columns)) {
		kept.runs = append(kept.runs, runsWith(tp.group.runs, tp.Columns, v)[0])
	}
	if len(kept.runs) < len(tp.group.runs) {
		tp.warnings = append(tp.warnings, "a figure with traffic shows only the first run of each configuration")
	}
	tp.group = kept
}

// trafficOf returns the traffic of the column's run. It is empty if that run has only passes.
func (tp *timePanels) trafficOf(column *group) link.Traffic {
	if len(column.runs) == 0 {
		return link.Traffic{}
	}
	return tp.traces[column.runs[0].Dir].traffic
}

// addTraffic adds a panel with the traffic between nodes, and one with that of clients.
func (tp *timePanels) addTraffic() {
	for _, column := range tp.columns {
		line := tp.trafficOf(column)
		if len(line.Rates) == 0 {
			tp.missing = append(tp.missing, "traffic")
			continue
		}
		var rows [][]string
		for _, path := range line.Paths() {
			for i, rate := range line.Rates[path] {
				rows = append(rows, []string{decimal(line.From[i]), decimal(line.To[i]), path.String(), decimal(rate)})
			}
		}
		head := []string{"from_s", "to_s", "path", "kb_per_s"}
		tp.addRows("-traffic", column, len(head), head, rows...)
	}
	next := tp.firstFreeStyle()
	next += tp.addPairs(link.TrafficBetweenNodes, next)
	tp.addPairs(link.TrafficWithClients, next)
}

// firstFreeStyle returns the first style that no measure has.
func (tp *timePanels) firstFreeStyle() (next int) {
	for _, m := range tp.measures() {
		next = max(next, tp.styleIndex(m)+1)
	}
	return next
}

// addPairs adds a panel with a line for each pair of the group. A pair has the same style in all columns. It returns
// how many styles it used, from firstStyle on.
func (tp *timePanels) addPairs(g link.TrafficGroup, firstStyle int) int {
	plots := tp.newTimePlots()
	var keys []canvas.Key
	var all plotter.XYs
	top := 0.0
	for c, column := range tp.columns {
		timeline := tp.trafficOf(column)
		pairs := timeline.Pairs(g, mostColours)
		if len(pairs) > 0 {
			top = max(top, link.TrafficAxisTop(pairs))
		}
		for _, pair := range pairs {
			k := slices.IndexFunc(keys, func(key canvas.Key) bool { return key.Text == pair.Name })
			if k < 0 {
				k = len(keys)
				keys = append(keys, nthStyle(firstStyle+len(keys)).lineKey(pair.Name))
			}
			line := timeLine{style: nthStyle(firstStyle + k)}
			for i, rate := range pair.Rates {
				line.add(timeline.From[i], timeline.To[i], rate)
			}
			plots[c].Add(line)
			all = append(all, line.points...)
		}
	}
	if len(all) > 0 {
		tp.addTimePanel(plots, all, top, string(g), keys)
	}
	return len(keys)
}

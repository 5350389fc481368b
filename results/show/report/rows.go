package report

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

type latencyRow struct {
	Name, Rate string
	Q          *results.Quantiles
}

func latencyRows(s results.Summary) []latencyRow {
	rate := func(r *float64) string {
		if r == nil {
			return "-"
		}
		return human.Fixed(*r, 1)
	}
	rows := []latencyRow{{"all", rate(&s.Throughput.OK), s.Latency.All}}
	if s.FaultFrom != nil {
		rows = append(rows,
			latencyRow{"before", rate(s.Throughput.Before), s.Latency.Before},
			latencyRow{"during", rate(s.Throughput.During), s.Latency.During},
			latencyRow{"after", rate(s.Throughput.After), s.Latency.After})
	}
	for _, kind := range []latencyRow{{"reads", "", s.Latency.Reads}, {"writes", "", s.Latency.Writes}} {
		if kind.Q != nil {
			rows = append(rows, kind)
		}
	}
	return rows
}

// watcherRows returns the delays of watch events, by phase.
func watcherRows(s results.Summary) []latencyRow {
	if s.Watch == nil {
		return nil
	}
	late := s.Watch.Late
	rows := []latencyRow{{Name: "all", Q: late.All}}
	if s.FaultFrom != nil {
		rows = append(rows,
			latencyRow{Name: "before", Q: late.Before},
			latencyRow{Name: "during", Q: late.During},
			latencyRow{Name: "after", Q: late.After})
	}
	return rows
}

type hostRow struct {
	Name string
	results.Level
}

// hostNames maps the keys of Noise events to their labels.
var hostNames = map[string]string{
	"steal_pct": "taken by the hypervisor (steal)", "busy_pct": "CPU busy",
	"psi_cpu_pct": "CPU pressure (PSI some)", "psi_io_pct": "I/O pressure (PSI some)",
	"psi_memory_pct": "memory pressure (PSI some)", "other_cpu_pct": "CPU taken by other work",
	"niced_cpu_pct": "CPU taken by other, niced work", "throttled_pct": "throttled by the CPU quota",
}

func hostRows(s results.Summary) []hostRow {
	var rows []hostRow
	for _, k := range slices.Sorted(maps.Keys(s.Host)) {
		if !strings.HasSuffix(k, "_pct") { // the table is in percent
			continue
		}
		name := hostNames[k]
		if name == "" {
			name = k
		}
		rows = append(rows, hostRow{name, s.Host[k]})
	}
	return rows
}

type metricRow struct {
	Name  string
	Cells []string
}

type metricTable struct {
	Members []string
	Rows    []metricRow
}

// metricColumns is how many members fit side by side on the page.
const metricColumns = 5

// metricTables splits the members' columns into as many tables as they need.
func metricTables(members []string, rows []metricRow) (tables []metricTable) {
	for from := 0; from < len(members); from += metricColumns {
		to := min(from+metricColumns, len(members))
		t := metricTable{Members: members[from:to]}
		for _, r := range rows {
			t.Rows = append(t.Rows, metricRow{r.Name, r.Cells[from:to]})
		}
		tables = append(tables, t)
	}
	return tables
}

// metricRows returns the members' metrics. Quantiles, which most readers want, are separate from the others.
func metricRows(s results.Summary) (members []string, quantiles, others []metricRow) {
	members = slices.SortedFunc(maps.Keys(s.Members), link.CompareHosts)
	names := map[string]bool{}
	for _, metrics := range s.Members {
		for name := range metrics {
			names[name] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		r := metricRow{Name: name}
		for _, m := range members {
			r.Cells = append(r.Cells, showMetric(s.Members[m], name))
		}
		if strings.HasSuffix(name, "_p50") || strings.HasSuffix(name, "_p99") {
			quantiles = append(quantiles, r)
		} else {
			others = append(others, r)
		}
	}
	return members, quantiles, others
}

// showMetric formats the metric's last value, and its maximum in parentheses if that is higher.
func showMetric(metrics map[string]results.Metric, name string) string {
	m, ok := metrics[name]
	if !ok {
		return "-"
	}
	if m.Max > m.Last {
		return fmt.Sprintf("%s (%s)", showMetricValue(name, m.Last), showMetricValue(name, m.Max))
	}
	return showMetricValue(name, m.Last)
}

// showMetricValue formats a quantile in seconds as a duration. Other metrics are plain numbers, because only their
// names give the unit.
func showMetricValue(name string, x float64) string {
	if strings.HasSuffix(name, "_seconds_p50") || strings.HasSuffix(name, "_seconds_p99") {
		return human.Length(x * 1e3)
	}
	return human.Number(x)
}

type factGroup struct {
	Group string
	Facts []summary.Fact
}

// groupFacts groups the facts, in the order of each group's first fact.
func groupFacts(facts []summary.Fact) []factGroup {
	var all []factGroup
	for _, f := range facts {
		i := slices.IndexFunc(all, func(g factGroup) bool { return g.Group == f.Group })
		if i < 0 {
			i = len(all)
			all = append(all, factGroup{Group: f.Group})
		}
		if kib, ok := strings.CutSuffix(f.Value, " kB"); ok && f.Name == "memory" { // as the kernel has it
			if n, err := strconv.ParseFloat(kib, 64); err == nil {
				f.Value = human.Size(1024 * n)
			}
		}
		f.Value = conditions.WithTypedTimelines(f.Value)
		all[i].Facts = append(all[i].Facts, f)
	}
	return all
}

func runFacts(s results.Summary, info summary.Info) []summary.Fact {
	facts := []summary.Fact{
		{Name: "arguments", Value: strings.Join(s.Args, " ")},
		{Name: "seed", Value: strconv.FormatUint(s.Seed, 10)},
		{Name: "load", Value: info.Duration.String()},
		{Name: "election timeout", Value: info.ElectionTimeout.String()},
		{Name: "nodes", Value: strings.Join(info.Nodes, " ")},
		{Name: "clients", Value: strings.Join(info.Clients, " ")},
		{Name: "links", Value: s.Links.Backend},
	}
	if s.Settle != nil {
		facts = append(facts, summary.Fact{Name: "time to settle", Value: human.Length(1e3 * *s.Settle)})
	}
	return slices.DeleteFunc(facts, func(f summary.Fact) bool { return f.Value == "" })
}

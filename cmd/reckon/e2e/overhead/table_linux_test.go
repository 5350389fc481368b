package overhead

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// A row is one load, measured on each side, and its targets; 0 is none.
type row struct {
	name  string
	load  load
	most  map[string]ratios // by kind of links
	share float64           // of the store's CPU that reckon's own processes may take
	sides []*side
}

// ratios are the median and the p99 of latency, beside loopback's.
type ratios [2]float64

// A side is what carried the packets of a load: loopback, or reckon's links of some kind.
type side struct {
	name    string
	results []result
}

// control begins the name of the side that is the control of another.
const control = "control of "

// measured returns the sides but the controls.
func (r *row) measured() []*side {
	return slices.DeleteFunc(slices.Clone(r.sides), func(s *side) bool { return strings.HasPrefix(s.name, control) })
}

// add adds a result of the side of that name.
func (r *row) add(name string, x result) {
	i := slices.IndexFunc(r.sides, func(s *side) bool { return s.name == name })
	if i < 0 {
		i = len(r.sides)
		r.sides = append(r.sides, &side{name: name})
	}
	r.sides[i].results = append(r.sides[i].results, x)
}

// over returns the median of a number over the repeats.
func (s *side) over(number func(result) float64) float64 {
	var all []float64
	for _, r := range s.results {
		all = append(all, number(r))
	}
	return stats.Median(all)
}

func p50(r result) float64          { return float64(r.p50) / float64(time.Millisecond) }
func p99(r result) float64          { return float64(r.p99) / float64(time.Millisecond) }
func acknowledged(r result) float64 { return r.acknowledged }

const driverRole = "reckon-load"

// The processes whose cost is shown, by the names of their roles.
var (
	store   = []string{"reckon-etcd", "reckon-memory"}
	client  = []string{driverRole, clientRole}
	carrier = []string{"reckon-switch"}
	runner  = []string{"reckon-run", "reckon-check", "reckon"} // with what follows the record, and the command that started it
)

// cpu returns how much of one core the processes used.
func (s *side) cpu(names []string) float64 {
	return s.over(func(r result) float64 { return r.of(names).cpu.Seconds() / r.seconds })
}

// of returns what the processes used together.
func (r result) of(names []string) (sum usage) {
	for _, name := range names {
		sum = sum.plus(1, r.used[name])
	}
	return sum
}

// own returns the CPU of reckon's own processes as a share of the store's.
func own(r result) float64 {
	return float64(r.of(slices.Concat(client, carrier, runner)).cpu) / float64(r.of(store).cpu)
}

// table returns a Markdown table.
func table(head []string, rows [][]string) string {
	t := human.NewMarkdownTable(head...)
	for _, cells := range rows {
		t.AddRow(cells...)
	}
	return t.String()
}

// targets returns the table of what was reached beside what is wanted; what misses it is bold.
func targets(rows []*row) string {
	var cells [][]string
	line := func(what, limit string, reached func(r *row, s *side) (got, want float64, met bool), of ...string) {
		var at, got, want []string
		for _, r := range rows {
			i := slices.IndexFunc(r.sides, func(s *side) bool { return slices.Contains(of, s.name) })
			if i < 0 {
				continue
			}
			x, wanted, met := reached(r, r.sides[i])
			if wanted == 0 {
				continue
			}
			mark := ""
			if !met {
				mark = "**"
			}
			at = append(at, r.name)
			got = append(got, fmt.Sprintf("%s%.2f%s", mark, x, mark))
			want = append(want, fmt.Sprint(wanted))
		}
		if len(at) > 0 {
			cells = append(cells, []string{what, strings.Join(at, "; "), strings.Join(got, ", "), limit + strings.Join(want, ", ")})
		}
	}
	for _, links := range []string{"direct", "userspace"} {
		for i, number := range []func(result) float64{p50, p99} {
			what := []string{"median", "p99 of"}[i] + " latency beside loopback's, links " + links
			line(what, "at most ", func(r *row, s *side) (float64, float64, bool) {
				x := r.ratio(s, number)
				return x, r.most[links][i], x <= r.most[links][i]
			}, links)
		}
	}
	line("CPU of driver, switch and runner beside etcd's", "at most ", func(r *row, s *side) (float64, float64, bool) {
		x := s.over(own)
		return x, r.share, x <= r.share
	}, "userspace")
	return table([]string{"what", "load", "measured", "wanted"}, cells)
}

// latencies returns the table of latencies beside loopback's.
func latencies(rows []*row) string {
	var cells [][]string
	for _, r := range rows {
		for _, s := range r.measured() {
			line := []string{
				r.name, s.name, fmt.Sprintf("%.1f", s.over(p50)), fmt.Sprintf("%.1f", s.over(p99)),
				fmt.Sprintf("%.1f %%", 100*s.over(acknowledged)), "", "", "", fmt.Sprintf("%.2f", s.over(own)),
			}
			if s.name != "loopback" {
				line[5] = r.beside(s, p50)
				line[6] = r.beside(s, p99)
			}
			if i := slices.IndexFunc(r.sides, func(c *side) bool { return c.name == control+s.name }); i >= 0 {
				line[7] = r.beside(r.sides[i], p50)
			}
			cells = append(cells, line)
		}
	}
	return table([]string{
		"load", "links", "p50, ms", "p99, ms", "acknowledged", "p50 / loopback", "p99 / loopback",
		"control's p50 / loopback", "other CPU / etcd",
	}, cells)
}

// punctuality returns the table of how late reckon sends operations and packets, and of what that costs.
func punctuality(rows []*row) string {
	var cells [][]string
	for _, r := range rows {
		for _, s := range r.sides {
			ms := func(us func(result) float64) string { return fmt.Sprintf("%.2f", s.over(us)/1000) }
			line := []string{
				r.name, fmt.Sprintf("%.1f", s.over(p50)),
				ms(func(x result) float64 { return x.late.p50 }), ms(func(x result) float64 { return x.late.p99 }),
				ms(func(x result) float64 { return 1000 * x.lag }),
			}
			for _, names := range [][]string{store, client, carrier, runner} {
				line = append(line, percent(s.cpu(names)))
			}
			cells = append(cells, line)
		}
	}
	return table([]string{
		"puts a second", "latency p50, ms", "packets late, p50, ms", "packets late, p99, ms", "puts sent late, p99, ms",
		"etcd", "client", "switch", "runner",
	}, cells)
}

// causes returns the table of what loopback's latency becomes with as little CPU time as reckon leaves, and
// of how long threads wait for a core.
func causes(rows []*row) string {
	wait := func(s *side, names []string) string {
		return fmt.Sprintf("%.0f", s.over(func(r result) float64 {
			return float64(r.of(names).waited.Microseconds()) / max(1, r.of(names).turns)
		}))
	}
	var cells [][]string
	for _, r := range rows {
		for i, c := range r.sides {
			if !strings.HasPrefix(c.name, control) {
				continue
			}
			s := r.sides[i-1]
			cells = append(cells, []string{
				r.name, s.name, percent(c.cpu([]string{ballastRole})), r.beside(c, p50), r.beside(c, p99),
				wait(r.sides[0], store) + ", " + wait(c, store) + ", " + wait(s, store), wait(s, carrier),
			})
		}
	}
	return "The control's latency divided by loopback's, and the mean wait for a core:\n\n" + table([]string{
		"load", "links", "ballast", "control's p50 / loopback", "control's p99 / loopback",
		"etcd waits, µs: loopback, control, reckon", "the switch waits, µs",
	}, cells)
}

// cpuTable returns the table of CPU by process.
func cpuTable(rows []*row) string {
	var cells [][]string
	for _, r := range rows {
		for _, s := range r.measured() {
			line := []string{r.name, s.name}
			for _, names := range [][]string{store, client, carrier, runner} {
				line = append(line, percent(s.cpu(names)))
			}
			line = append(line, fmt.Sprintf("%.2f", s.over(own)), "", "")
			if s.name != "loopback" {
				line[7] = fmt.Sprintf("%.1f", s.over(func(r result) float64 { return r.packets }))
				line[8] = fmt.Sprintf("%.2f", s.over(func(r result) float64 { return r.lag }))
			}
			cells = append(cells, line)
		}
	}
	return "CPU time, as a share of one core:\n\n" + table([]string{
		"load", "links", "etcd", "client", "switch", "runner", "all but etcd / etcd", "packets an operation",
		"driver's lag, p99, ms",
	}, cells)
}

// growth returns the table of what runs of growing size cost.
func growth(rows []*row) string {
	var cells [][]string
	for _, r := range rows {
		for _, s := range r.sides {
			line := []string{r.name, fmt.Sprintf("%.0f %%", 100*s.over(acknowledged)), fmt.Sprintf("%.1f", s.over(p50))}
			for _, names := range [][]string{store, client, carrier, runner} {
				memory := s.over(func(r result) float64 { return r.of(names).memory / 1e6 })
				line = append(line, fmt.Sprintf("%s, %.0f MB", percent(s.cpu(names)), memory))
			}
			cells = append(cells, line)
		}
	}
	return "CPU time as a share of one core, and peak resident memory:\n\n" +
		table([]string{"run", "acknowledged", "p50, ms", "all members", "client", "switch", "runner"}, cells)
}

// memory returns the table of memory over the long load.
func memory(rows []*row) string {
	i := slices.IndexFunc(rows, func(r *row) bool { return r.name == longLoad })
	if i < 0 {
		return ""
	}
	r := rows[i]
	head := []string{"memory, MB, after"}
	cells := [][]string{{"all members"}, {"client"}, {"switch"}, {"runner"}}
	for tenth := range tenths {
		head = append(head, fmt.Sprintf("%.0f s", r.load.Seconds*float64(tenth+1)/tenths))
		for i, names := range [][]string{store, client, carrier, runner} {
			cells[i] = append(cells[i], fmt.Sprintf("%.0f", r.sides[0].over(func(x result) float64 {
				sum := 0.0
				for _, name := range names {
					sum += x.memory[tenth][name]
				}
				return sum / 1e6
			})))
		}
	}
	return "Memory over the longest run:\n\n" + table(head, cells)
}

func percent(x float64) string { return fmt.Sprintf("%.1f %%", 100*x) }

// pairs returns, in ascending order, the side's number divided by that of the first side in each repeat.
func (r *row) pairs(s *side, number func(result) float64) (all []float64) {
	for i, x := range s.results {
		all = append(all, number(x)/number(r.sides[0].results[i]))
	}
	slices.Sort(all)
	return all
}

// ratio returns the median of the pairs.
func (r *row) ratio(s *side, number func(result) float64) float64 {
	return stats.Median(r.pairs(s, number))
}

// beside returns the ratio with its 95 % interval, where the first side is loopback.
func (r *row) beside(s *side, number func(result) float64) string {
	if r.sides[0].name != "loopback" {
		return ""
	}
	all := r.pairs(s, number)
	say := fmt.Sprintf("%.2f", stats.Median(all))
	if k := stats.MedianRank(len(all)); k > 0 {
		say += fmt.Sprintf(" (%.2f–%.2f)", all[k-1], all[len(all)-k])
	}
	return say
}

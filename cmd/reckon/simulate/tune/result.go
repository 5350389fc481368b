package tune

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// A Point holds the results of one setup.
type Point struct {
	Setup
	Outages []float64     // the outage after each kill of the leader, in ms, sorted
	Changes int           // leader changes in runs without a fault
	Calm    time.Duration // the total length of those runs

	Leaderless int // runs in which no leader stayed
}

// Median returns the median outage in milliseconds, and its 95 % interval from order statistics.
func (p Point) Median() (mid, low, high float64) {
	n := len(p.Outages)
	if n == 0 {
		return math.NaN(), math.NaN(), math.NaN()
	}
	k := max(1, stats.MedianRank(n)) // with few runs, the interval is their range
	return stats.QuantileSorted(p.Outages, 0.5), p.Outages[k-1], p.Outages[n-k]
}

// Daily returns how many healthy leaders are replaced a day, with the interval at 95 % (Garwood, Fiducial
// Limits for the Poisson Distribution, Biometrika 1936).
func (p Point) Daily() (rate, low, high float64) {
	days := p.Calm.Hours() / 24
	k := float64(p.Changes)
	if k > 0 {
		low = distuv.Gamma{Alpha: k, Beta: 1}.Quantile(0.025)
	}
	return k / days, low / days, distuv.Gamma{Alpha: k + 1, Beta: 1}.Quantile(0.975) / days
}

// dominates reports whether p is as good as q in both respects, and better in one.
func (p Point) dominates(q Point) bool {
	a, _, _ := p.Median()
	b, _, _ := q.Median()
	x, _, _ := p.Daily()
	y, _, _ := q.Daily()
	return a <= b && x <= y && (a < b || x < y)
}

// front returns the Pareto front of the points, the shortest outage first.
func front(all []Point) (best []Point) {
	for _, p := range all {
		if !slices.ContainsFunc(all, func(q Point) bool { return q.dominates(p) }) {
			best = append(best, p)
		}
	}
	slices.SortFunc(best, func(a, b Point) int {
		x, _, _ := a.Median()
		y, _, _ := b.Median()
		return cmp.Compare(x, y)
	})
	return best
}

// eligible returns the points that kept a leader, and whose election timeout is at least the floor.
func eligible(all []Point, floor time.Duration) []Point {
	return slices.DeleteFunc(slices.Clone(all), func(p Point) bool { return p.Leaderless > 0 || p.Election < floor })
}

// advise returns the setting with the shortest outage among those that never replaced a healthy leader and whose
// election timeout is at least floor. ok is false if there is none.
//
// It prefers pre-vote unless the outage without it is shorter by more than chance, because without pre-vote a
// returning node forces an election.
func advise(all []Point, floor time.Duration) (best Point, ok bool) {
	all = eligible(all, floor)
	for _, p := range front(all) {
		if p.Changes == 0 {
			best = p
			ok = true
			break
		}
	}
	if !ok || best.PreVote {
		return best, ok
	}
	withPreVote := best.Setup
	withPreVote.PreVote = true
	_, _, high := best.Median()
	for _, p := range all {
		if mid, _, _ := p.Median(); p.Setup == withPreVote && p.Changes == 0 && mid <= high {
			return p, true
		}
	}
	return best, ok
}

// points returns the recorded results of each setup, in the order of t.setups.
func (t *tuner) points() (all []Point, err error) {
	by := map[Setup]*Point{}
	for _, s := range t.setups {
		by[s] = &Point{Setup: s}
	}
	for _, r := range t.trials() {
		text, done := t.record.Done[r.key()]
		if !done {
			continue
		}
		number, isLeaderless := strings.CutSuffix(text, leaderlessMark)
		v, err := strconv.ParseFloat(number, 64)
		finite := !math.IsNaN(v) && !math.IsInf(v, 0)
		if err != nil || !finite || v < 0 {
			return nil, fmt.Errorf("%v came to %q", r, text)
		}
		p := by[r.Setup]
		if isLeaderless {
			p.Leaderless++
		}
		if r.killLeader {
			p.Outages = append(p.Outages, v)
		} else {
			p.Changes += int(v)
			p.Calm += calmRunDuration
		}
	}
	for _, s := range t.setups {
		slices.Sort(by[s].Outages)
		all = append(all, *by[s])
	}
	return all, nil
}

// formatSeconds formats milliseconds as seconds.
func formatSeconds(ms float64) string { return strconv.FormatFloat(ms/1000, 'f', 2, 64) }

// formatDailyRate formats a rate with one decimal, or with none from 100 on.
func formatDailyRate(rate float64) string {
	if rate >= 100 {
		return human.Count(int(math.Round(rate)))
	}
	return strconv.FormatFloat(stats.Round(rate, 1), 'f', -1, 64)
}

// formatDuration formats a duration without trailing zero units: "10h", "1m30s".
func formatDuration(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}

const tableCaption = "The outage after the leader dies, and how often a healthy leader is replaced, " +
	"with 95 % intervals:"

var tableHeadings = []string{
	"election timeout", "heartbeat", "pre-vote", "outage, s", "needless elections a day", "",
}

// printTable prints the rows for a terminal.
func printTable(out io.Writer, rows [][]string) {
	cli.Line(out, "", tableCaption)
	fmt.Fprintln(out)
	t := cli.Table(out, tableHeadings...)
	for _, row := range rows {
		t.AddRow(row...)
	}
	t.Flush()
}

// markdownTable returns the rows as Markdown.
func markdownTable(rows [][]string) string {
	t := human.NewMarkdownTable(tableHeadings...)
	for _, row := range rows {
		t.AddRow(row...)
	}
	return tableCaption + "\n\n" + t.String()
}

// tableRows returns a row for each point. confirmed has the results of real runs for some of the setups.
func tableRows(all []Point, confirmed map[Setup]Point, floor time.Duration) (rows [][]string) {
	front := front(eligible(all, floor))
	advised, ok := advise(all, floor)
	for _, p := range all {
		mid, low, high := p.Median()
		rate, least, most := p.Daily()
		replaced := fmt.Sprintf("%s (%s to %s)", formatDailyRate(rate), formatDailyRate(least), formatDailyRate(most))
		if p.Changes == 0 { // an interval would only show for how long it was watched
			replaced = "0 in " + formatDuration(p.Calm)
		}
		var notes []string
		if p.Leaderless > 0 {
			notes = append(notes, "kept no leader in "+human.CountOf(p.Leaderless, "run"))
		}
		if p.Election < floor {
			notes = append(notes, "below ten round trips")
		} else if slices.ContainsFunc(front, func(q Point) bool { return q.Setup == p.Setup }) {
			notes = append(notes, "Pareto-optimal")
		}
		if p.Setup == etcdDefault {
			notes = append(notes, "etcd's default")
		}
		if ok && p.Setup == advised.Setup {
			notes = append(notes, "ADVISED")
		}
		if r, ok := confirmed[p.Setup]; ok {
			mid, low, high := r.Median()
			notes = append(notes, fmt.Sprintf("real: %s (%s to %s), %d replaced in %v",
				formatSeconds(mid), formatSeconds(low), formatSeconds(high), r.Changes, formatDuration(r.Calm)))
		}
		preVote := "no"
		if p.PreVote {
			preVote = "yes"
		}
		down := fmt.Sprintf("%s (%s to %s)", formatSeconds(mid), formatSeconds(low), formatSeconds(high))
		rows = append(rows,
			[]string{p.Election.String(), p.Heartbeat.String(), preVote, down, replaced, strings.Join(notes, "; ")})
	}
	return rows
}

// describeDisks says which disks were simulated.
func (o *Options) describeDisks() string {
	switch {
	case o.fsyncs.String() != "":
		return "disks like the one measured: " + o.fsyncs.Summary()
	case o.flush > 0:
		return fmt.Sprintf("flushes that take %v longer on average", o.flush)
	}
	return "fast disks (--disk-distribution or --flush-spread describes slower ones)"
}

// advice says which flags to give etcd, what they gain, and what the advice assumes.
// disks is what describeDisks returns.
func advice(all []Point, floor time.Duration, disks string) string {
	p, ok := advise(all, floor)
	if !ok {
		return fmt.Sprintf("No setting can be advised: each replaced healthy leaders, kept none, or is shorter than "+
			"ten round trips (%v). Try longer ones (--election-timeouts).\n", floor)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "Advice: start etcd with --election-timeout=%d --heartbeat-interval=%d --pre-vote=%t\n",
		p.Election.Milliseconds(), p.Heartbeat.Milliseconds(), p.PreVote)
	mid, _, _ := p.Median()
	fmt.Fprintf(&b, "- Down for %s s after the leader dies (median)", formatSeconds(mid))
	i := slices.IndexFunc(all, func(q Point) bool { return q.Setup == etcdDefault })
	if i >= 0 && p.Setup != etcdDefault {
		usual, _, _ := all[i].Median()
		fmt.Fprintf(&b, "; %s s with etcd's default", formatSeconds(usual))
	}
	_, _, most := p.Daily()
	fmt.Fprintf(&b, ".\n- No healthy leader was replaced in %v. With 95 %% confidence, that is fewer than %s a day; "+
		"a longer --calm lowers the bound.\n", formatDuration(p.Calm), formatDailyRate(most))
	fmt.Fprintf(&b, "- Nothing below ten round trips (%v here) is advised, as in etcd's tuning guide: "+
		"a few late packets would cost a leader.\n", floor)
	fmt.Fprintf(&b, "- Simulated with idle CPUs and %s.\n", disks)
	return b.String()
}

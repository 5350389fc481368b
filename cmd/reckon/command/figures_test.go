package command

import (
	"encoding/csv"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// A figureRow is a row of a figure's CSV file, by column.
type figureRow map[string]string

func (r figureRow) number(t *testing.T, column string) float64 {
	t.Helper()
	v, err := strconv.ParseFloat(r[column], 64)
	require.NoError(t, err, "%s of %v", column, r)
	return v
}

func figureRows(t *testing.T, dir *campaign.Dir, name string) (all []figureRow) {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(studyFile(t, dir, "plots/"+name+".csv"))).ReadAll()
	require.NoError(t, err, name)
	require.GreaterOrEqual(t, len(rows), 2, name)
	for _, cells := range rows[1:] {
		row := figureRow{}
		for i, column := range rows[0] {
			row[column] = cells[i]
		}
		all = append(all, row)
	}
	return all
}

// similarSchedules returns long schedules that differ in the length of one fault.
func similarSchedules(rng *rand.Rand, lengths ...string) (all []string) {
	var entries []string
	for i := range 6 {
		fault := []string{"kill", "pause", "isolate", "partial-partition"}[rng.IntN(4)]
		entries = append(entries, fmt.Sprintf("%s at=%ds target=follower for=300ms", fault, 2*i+1))
	}
	varied := 3 + rng.IntN(3)
	for _, length := range lengths {
		own := slices.Clone(entries)
		own[varied] = strings.Replace(own[varied], "300ms", length, 1)
		all = append(all, strings.Join(own, "; "))
	}
	return all
}

func TestFiguresOfRandomMatrices(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
	t.Parallel()
	seeds := uint64(4)
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 0))
			delays := filepath.Join(t.TempDir(), "rtt.txt")
			text := fmt.Appendf(nil, "a b 10ms\na c 20ms\nb c %dms\n", 10+rng.IntN(20))
			require.NoError(t, os.WriteFile(delays, text, 0o666))
			lengths := []string{"410ms", "520ms", "630ms"}[:2+rng.IntN(2)]
			dir := simulateStudy(t, fmt.Sprintf("system: [etcd, etcd-no-pre-vote], topology: wan, fault: timeline, "+
				"seed: %d, repeats: %d, flags: {duration: 14s, rate: 10, max-key: 5, wan-matrix: %q, faults: [%s]}, "+
				"figures: [{name: trace, x: time, color: system, panel: goodput}, {name: p, x: faults, panel: p50}]",
				seed+1, 1+seed%2, delays, strings.Join(similarSchedules(rng, lengths...), ", ")))
			checkFigureFiles(t, dir, len(lengths)+2)
			for _, length := range lengths {
				for name, want := range map[string]int{"overview": 2, "p": 1} {
					pattern := regexp.MustCompile(length + `[^<]*</text>`)
					labels := pattern.FindAllString(studyFile(t, dir, "plots/"+name+".svg"), -1)
					if len(labels) != want {
						t.Errorf("%s: %d labels show %s, want %d", name, len(labels), length, want)
					}
				}
			}
			checkOverviewEqualsTable(t, dir)
			if strings.Contains(studyFile(t, dir, index.PageFile), "faults [{") {
				t.Error("a title shows a schedule as JSON, want it as it is typed")
			}
		})
	}
}

// checkFigureFiles expects that many figures, each in its own file and marked as simulated.
func checkFigureFiles(t *testing.T, dir *campaign.Dir, want int) {
	t.Helper()
	files := slices.Compact(slices.Sorted(slices.Values(dir.Index.Figures)))
	if len(files) != want {
		t.Errorf("got the figures %q, want %d distinct ones", dir.Index.Figures, want)
	}
	for _, name := range files {
		if !regexp.MustCompile(`Simulated\.[^<]*</text>`).MatchString(studyFile(t, dir, name)) {
			t.Errorf("%s does not say that it is simulated", name)
		}
	}
}

// checkOverviewEqualsTable looks up each drawn median in the table, and in its row of summary.md.
func checkOverviewEqualsTable(t *testing.T, dir *campaign.Dir) {
	t.Helper()
	table := report.NewTable(dir.Index, dir.File().Figures(), dir.Path())
	drawn := figureRows(t, dir, "overview")
	_, summary, _ := strings.Cut(studyFile(t, dir, index.SummaryFile), "### Results")
	lines := strings.Split(summary, "\n|") // the shared values, two lines of headings, and the rows
	for csvName, name := range map[string]string{
		"p50": "p50", "p99": "p99", "errors": "errors", "missed SLO": measure.MissedSLO,
		"longest outage": measure.Outage,
	} {
		rows := slices.DeleteFunc(slices.Clone(drawn), func(r figureRow) bool { return r["measure"] != csvName })
		entries := table.ColumnOf(name).Entries
		require.Len(t, rows, len(table.Rows), name)
		require.Len(t, entries, len(rows), name)
		for i, row := range rows {
			printed := strings.ReplaceAll(lines[0]+lines[3+i], `\`, "")
			median := entries[i].Median.Rank()
			if math.Abs(row.number(t, "value")-median) > 1e-3 || !strings.Contains(printed, row["text"]) {
				t.Errorf("the overview has %v, the table %v, and its row is %q", row, median, lines[3+i])
			}
		}
	}
}

func TestFigureNamedLikePartOfAnotherHasItsOwnFile(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: [star, wan], fault: none, flags: {duration: 1s, max-key: 5, "+
		"link-latency: [200us, 5ms]}, "+
		"figures: [{name: f, x: time, color: link-latency, panel: p50}, {name: f-wan, panel: goodput}]")
	checkFigureFiles(t, dir, 4)
	for _, want := range []string{"Goodput", "simulated short latency: 2 of 4 runs"} {
		if got := studyFile(t, dir, "plots/f-wan.caption.txt"); !strings.Contains(got, want) {
			t.Errorf("got the caption %q, want %q in it", got, want)
		}
	}
}

func TestFigureOverTimeShowsEachInjection(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: star, fault: pause, repeats: 2, flags: {duration: 24s, "+
		"fault-at: 4300ms, fault-for: 2s, fault-every: 4s, fault-target: follower, rate: 30, max-key: 5}, "+
		"figures: [{name: f, x: time, panel: [p99, throughput]}]")
	p99 := map[float64]float64{}
	for _, row := range figureRows(t, dir, "f") {
		from := row.number(t, "from_s")
		median := row.number(t, "median")
		if row["unit"] == "ms" {
			p99[from] = median
		} else if from < 4.3 && math.Abs(median-30) > 4 {
			t.Errorf("got %v ops/s from %v s, want the rate of 30", median, from)
		}
		if from < 4.3 && p99[from] > 300 {
			t.Errorf("got a p99 of %v ms from %v s, want no harm before the fault", p99[from], from)
		}
	}
	for cut, before := range map[float64]float64{4.3: 3.3, 8.3: 7.3, 12.3: 11.3} {
		assert.GreaterOrEqual(t, p99[cut], 1500.0, "want a rise to the pause's length at %v s", cut)
		assert.NotZero(t, p99[before], "want a rise to the pause's length at %v s", cut)
		assert.LessOrEqual(t, p99[before], p99[cut]/2, "want a rise to the pause's length at %v s", cut)
	}
}

func TestOverviewStatesClientsAndTimes(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: [star, wan], fault: intermittent-full, repeats: 3, flags: {"+
		"duration: 6s, fault-at: 1s, fault-for: 3s, rate: [10, 12], max-key: 5, number-clients: [1, 3], "+
		"fault-target: random}, exclude: [{topology: star, number-clients: 1}, {topology: wan, number-clients: 3}, "+
		"{topology: wan, rate: 12}], figures: [{name: f, panel: longest pass}]")
	svg := studyFile(t, dir, "plots/overview.svg")
	for text, want := range map[string]int{
		">star<": 1, ">3 clients, links ": 2, "number-clients": 0, ": leader (1 run)<": 3, ": follower (2 runs)<": 3,
		">Load: 6.00 s. Faults: from 1 to 4 s.": 1,
	} {
		if got := strings.Count(svg, text); got != want {
			t.Errorf("got %q %d times, want %d", text, got, want)
		}
	}
}

func TestSweepWithUnansweredOperationsShowsMissedSLOFirst(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: star, fault: leader, flags: {duration: 12s, rate: [15, 20], "+
		"max-key: 5, op-timeout: 1s, fault-at: 1s, fault-for: 2s, fault-every: 6s}")
	var got []string
	shown := regexp.MustCompile(`plots/(\S+)\.svg"><img`)
	for _, m := range shown.FindAllStringSubmatch(studyFile(t, dir, index.PageFile), -1) {
		got = append(got, m[1])
	}
	if want := []string{"overview", "missed-slo-by-rate", "p50-p99-by-rate"}; !slices.Equal(got, want) {
		t.Errorf("the page shows %q, want %q", got, want)
	}
}

func TestNoAutomaticFigureHasOneValueOnX(t *testing.T) {
	t.Parallel()
	const study = "system: etcd, topology: [star, wan], fault: [none, leader], " +
		"flags: {duration: 3s, rate: 10, max-key: 5, number-clients: [1, 3]}, exclude: [{topology: wan, number-clients: 3}"
	for exclude, wantLinks := range map[string]bool{", {topology: star, number-clients: 1}]": false, "]": true} {
		dir := simulateStudy(t, study+exclude)
		files, _ := filepath.Glob(dir.Path("plots", "outage-by-number-clients*.svg"))
		page := studyFile(t, dir, index.PageFile)
		if got := strings.Contains(page, "outage-by-number-clients"); got != wantLinks {
			t.Errorf("%s: got links: %t, want %t", exclude, got, wantLinks)
		}
		if got := len(files) > 0; got != wantLinks {
			t.Errorf("%s: got the files %q, want some: %t", exclude, files, wantLinks)
		}
	}
}

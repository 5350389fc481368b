package whole

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/scorecard"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
	"github.com/reckon-bench/reckon/results/study/plot"
	"github.com/reckon-bench/reckon/results/study/plotspec"
	"github.com/reckon-bench/reckon/results/study/site"
)

// A sighting is what an output shows of one measure of one run.
type sighting struct {
	run     int
	measure measure.Measure
	text    string
	isField bool    // it is for programs: a number, "inf" or ""
	perUnit float64 // how many of the measure's units make one of a number that has no unit; 0 for 1
}

// outputs has a reader for each output.
var outputs = map[string]func(*testing.T, *corpus) []sighting{
	"scorecard": readScorecards, "matrix.csv": readMatrixCSV, "index.json": readIndex, "matrix table": readMatrixTable,
	"figures": readFigures, "compare": readComparison, "gate": readGate, "list of runs": readList,
	"trends": readTrends, "site": readSite,
}

func find(t *testing.T, name string) measure.Measure {
	t.Helper()
	m, err := measure.FindStored(name)
	require.NoError(t, err)
	return m
}

func readScorecards(_ *testing.T, c *corpus) (all []sighting) {
	for i, r := range c.runs {
		card := scorecard.Verbose(r.Summary)
		seen := map[string]bool{} // the first row of a list is its worst
		add := func(label, text string) {
			m, err := measure.Find(label)
			if err == nil && !seen[m.Name] {
				seen[m.Name] = true
				all = append(all, sighting{run: i, measure: m, text: text})
			}
		}
		for _, row := range card.Phases.Rows {
			for k, phase := range card.Phases.Columns {
				add(strings.TrimSuffix(row.Label+" "+phase, " whole run"), row.Cells[k])
			}
		}
		for _, row := range card.Rows {
			add(row.Label, row.Value)
		}
	}
	return all
}

// csvRows returns the fields of each row by their columns.
func csvRows(t *testing.T, file []byte) (rows []map[string]string) {
	lines, err := csv.NewReader(bytes.NewReader(file)).ReadAll()
	require.NoError(t, err)
	for _, line := range lines[1:] {
		row := map[string]string{}
		for i, column := range lines[0] {
			row[column] = line[i]
		}
		rows = append(rows, row)
	}
	return rows
}

func readFile(t *testing.T, path ...string) []byte {
	file, err := os.ReadFile(filepath.Join(path...))
	require.NoError(t, err)
	return file
}

// olderColumns has the measures that matrix.csv repeats under older names.
var olderColumns = map[string]string{
	"ttr_ms": "ttr", "unavailability_ms": "outage of all clients", "client_gap_ms": "client outage",
	"member_gap_ms": "member outage", "reads_gap_ms": "reads outage", "writes_gap_ms": "writes outage",
	"after_heal_ms": "after heal", "ok_per_s": "throughput",
	"all_p50_ms": "p50", "all_p99_ms": "p99", "all_p999_ms": "p99.9",
	"before_p50_ms": "p50 before", "before_p99_ms": "p99 before", "before_p999_ms": "p99.9 before",
	"during_p50_ms": "p50 during", "during_p99_ms": "p99 during", "during_p999_ms": "p99.9 during",
	"after_p50_ms": "p50 after", "after_p99_ms": "p99 after", "after_p999_ms": "p99.9 after",
}

func readMatrixCSV(t *testing.T, c *corpus) (all []sighting) {
	file, err := report.CSV(c.index)
	require.NoError(t, err)
	for i, row := range csvRows(t, file) {
		for _, m := range measure.All() {
			all = append(all, sighting{run: i, measure: m, text: row[m.Column()], isField: true})
		}
		for column, name := range olderColumns {
			all = append(all, sighting{run: i, measure: find(t, name), text: row[column], isField: true})
		}
	}
	return all
}

func readIndex(t *testing.T, c *corpus) (all []sighting) {
	var file struct {
		Cells []struct {
			Outcome struct {
				Metrics struct{ Measures map[string]json.RawMessage }
			}
		}
	}
	require.NoError(t, json.Unmarshal(readFile(t, c.dir, index.IndexFile), &file))
	for i, cell := range file.Cells {
		for _, m := range measure.All() {
			text := strings.Replace(string(cell.Outcome.Metrics.Measures[m.Name]), "null", "inf", 1)
			all = append(all, sighting{run: i, measure: m, text: text, isField: true})
		}
	}
	return all
}

func readMatrixTable(_ *testing.T, c *corpus) (all []sighting) {
	for _, m := range report.NewTable(c.index, nil, c.dir).Measures {
		for i, cell := range c.index.Cells {
			all = append(all, sighting{run: i, measure: m.Measure, text: m.Text(cell)})
		}
	}
	return all
}

// drawnMeasures returns the measures of figures, which take long to draw.
func drawnMeasures(t *testing.T) []measure.Measure {
	return testenv.Sized(append(measure.All(), find(t, "outage{client=*}"), find(t, "p50{client=*} during")),
		[]measure.Measure{find(t, "downtime"), find(t, "p50")})
}

// readFigures reads the CSV file and the LaTeX table of each figure.
func readFigures(t *testing.T, c *corpus) (all []sighting) {
	side, err := compare.Load([]string{c.dir})
	require.NoError(t, err)
	for measures := range slices.Chunk(drawnMeasures(t), 6) {
		spec := plotspec.Spec{Name: "f", X: "rate"}
		for _, m := range measures {
			spec.Panels = append(spec.Panels, plotspec.Panel{Measures: []measure.Measure{m}})
		}
		out := t.TempDir()
		_, err := plot.DrawFigures(side.Runs, []plotspec.Spec{spec}, out)
		require.NoError(t, err)
		var drawn []measure.Measure
		for _, row := range csvRows(t, readFile(t, out, "f.csv")) {
			rate, err := strconv.Atoi(row["rate"])
			require.NoError(t, err)
			m := find(t, row["measure"])
			if len(drawn) == 0 || drawn[len(drawn)-1].Name != m.Name {
				drawn = append(drawn, m)
			}
			for _, column := range []string{"median", "min", "max"} {
				all = append(all, sighting{run: rate - 1, measure: m, text: row[column], isField: true})
			}
			all = append(all, sighting{run: rate - 1, measure: m, text: row["reading"]})
		}
		all = append(all, readLaTeX(t, string(readFile(t, out, "f"+plotspec.TableSuffix)), drawn)...)
	}
	return all
}

// readLaTeX reads a table whose first columns have the measures.
func readLaTeX(t *testing.T, table string, measures []measure.Measure) (all []sighting) {
	if strings.Contains(table, `\dagger`) && !regexp.MustCompile(`\{c\}\{unanswered`).MatchString(table) {
		t.Errorf("got a latency that leaves out operations, but no column unanswered:\n%s", table)
	}
	var headings []string
	for line := range strings.Lines(table) {
		cells := strings.Split(line, " & ")
		rate, err := strconv.Atoi(cells[0])
		if err != nil {
			headings = append(headings, cells[min(2, len(cells)):]...)
			continue
		}
		for k, m := range measures {
			s := sighting{run: rate - 1, measure: m, text: strings.Replace(cells[2+2*k], `$\ge$`, "≥", 1)}
			if strings.Contains(headings[k], "(s)") {
				s.perUnit = 1e3
			}
			all = append(all, s)
		}
	}
	return all
}

func readComparison(t *testing.T, c *corpus) (all []sighting) {
	for i := range c.runs {
		var sides [2]compare.Side
		for k := range sides {
			var err error
			sides[k], err = compare.Load([]string{c.runDir(k+1, i)})
			require.NoError(t, err)
		}
		comparison, err := compare.Compare(sides[0], sides[1], false, measure.All()...)
		require.NoError(t, err)
		out := t.TempDir()
		require.NoError(t, comparison.Write(out))
		for _, r := range comparison.Cells[0].Results {
			all = append(all, sighting{run: i, measure: find(t, r.Measure), text: r.Medians()[1]})
		}
		for _, row := range csvRows(t, readFile(t, out, "comparison.csv")) {
			all = append(all, sighting{run: i, measure: find(t, row["measure"]), text: row["b_median"], isField: true})
		}
		row := csvRows(t, readFile(t, out, "runs.csv"))[1]
		for _, m := range measure.All() {
			all = append(all, sighting{run: i, measure: m, text: row[m.Column()], isField: true})
		}
	}
	return all
}

func readGate(t *testing.T, c *corpus) (all []sighting) {
	for _, change := range c.index.Baseline.Changes {
		i := slices.IndexFunc(c.index.Cells, func(cell *index.Cell) bool { return cell.Name == change.Cell })
		if i < 0 { // the run recovered before the heal, so it has no value of "after heal"
			continue
		}
		for _, text := range change.Medians {
			all = append(all, sighting{run: i, measure: find(t, change.MeasureName), text: text})
		}
	}
	return all
}

// archived returns the runs of both nights, as the cache has them.
func archived(t *testing.T, c *corpus) []*archive.Run {
	_, err := archive.Open(c.root)
	require.NoError(t, err)
	x, err := archive.Open(c.root)
	require.NoError(t, err)
	return x.Runs
}

// runOf returns the index of the run whose flags are in the text.
func runOf(t *testing.T, text string) int {
	var rate int
	_, flag, _ := strings.Cut(text, "rate=")
	_, err := fmt.Sscan(flag, &rate)
	require.NoError(t, err)
	return rate - 1
}

func readList(t *testing.T, c *corpus) (all []sighting) {
	for _, r := range archived(t, c) {
		i := runOf(t, r.Configuration().String())
		all = append(all, sighting{run: i, measure: find(t, "outage"), text: r.Shown().Outage},
			sighting{run: i, measure: find(t, "p99"), text: r.Shown().P99})
	}
	return all
}

func readTrends(t *testing.T, c *corpus) (all []sighting) {
	runs := archived(t, c)
	for _, m := range measure.All() {
		for _, series := range archive.SeriesOf(runs, m) {
			text := series.Points[1].Median.Text(m.Unit)
			all = append(all, sighting{run: runOf(t, series.Configuration.String()), measure: m, text: text})
		}
	}
	return all
}

// readSite reads the values with which the site's list sorts and compares runs.
func readSite(t *testing.T, c *corpus) (all []sighting) {
	s, err := site.New(c.dir)
	require.NoError(t, err)
	out := filepath.Join(t.TempDir(), "public")
	require.NoError(t, s.Export(out, false))
	rows := regexp.MustCompile(`data-values="(.*?)" data-text="(.*?)"`)
	for _, row := range rows.FindAllStringSubmatch(string(readFile(t, out, "index.html")), -1) {
		values := strings.Split(html.UnescapeString(row[1]), "|")
		for k, m := range measure.All() {
			all = append(all, sighting{run: runOf(t, html.UnescapeString(row[2])), measure: m, text: values[k]})
		}
	}
	return all
}

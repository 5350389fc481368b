package main

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// compare simulates all lines and prints the results. It returns an error if a set misses its limits.
func compare(publish bool) error {
	samples, err := readSamples(strings.NewReader(recorded))
	if err != nil {
		return fmt.Errorf("read real.csv: %w", err)
	}
	var all []result
	for _, l := range allLines() {
		if samples[l.name] == nil {
			return fmt.Errorf("real.csv has no run of %s", l.name)
		}
		r, err := simulateLine(l, samples[l.name])
		if err != nil {
			return fmt.Errorf("simulate %s: %w", l.name, err)
		}
		all = append(all, r)
	}
	details := detailTable(all)
	summary, err := summaryTable(all)
	fmt.Printf("%s\n%s", details, summary)
	err = errors.Join(err, checkOrder(inSet(all, lossSet)))
	if publish {
		err = errors.Join(err, writeStudy(summary, details))
	}
	return err
}

func inSet(all []result, set string) []result {
	return slices.DeleteFunc(slices.Clone(all), func(r result) bool { return !strings.HasPrefix(r.name, set+"-") })
}

// The measures of a sample, in the order of its columns.
const (
	p50Column     = 0
	p99Column     = 1
	goodputColumn = 4
)

// detailTable returns a CSV row for each line: the median and range of the real runs, and the simulated median.
func detailTable(all []result) []byte {
	measures := header[1 : goodputColumn+2]
	names := []string{"line", "arguments", "real_runs", "differs_in", "warnings"}
	for _, m := range measures {
		names = append(names, "real_"+m, "real_min_"+m, "real_max_"+m, "simulated_"+m)
	}
	rows := [][]string{append(names, "simulated_runs")}
	for _, r := range all {
		row := []string{r.name, r.args, fmt.Sprint(len(r.measured.p50)),
			strings.Join(differences(r.measured, r.simulated), " "), strings.Join(r.warnings, " ")}
		for i := range measures {
			measured := *r.measured.columns()[i]
			simulated := *r.simulated.columns()[i]
			for _, v := range []float64{median(measured), slices.Min(measured), slices.Max(measured), median(simulated)} {
				row = append(row, fmt.Sprintf("%.4g", v))
			}
		}
		rows = append(rows, append(row, fmt.Sprint(len(r.simulated.p50))))
	}
	var b bytes.Buffer
	_ = csv.NewWriter(&b).WriteAll(rows) // a buffer takes everything
	return b.Bytes()
}

// A tally counts the lines of a set that differ, differ without a warning, and agree despite a warning.
type tally struct{ differing, unwarned, needless int }

// limits are the results with real.csv, so the simulator cannot get worse unnoticed. One more tuning line may differ,
// because tuning-12 needs all its seeds to agree.
var limits = map[string]tally{tuningSet: {4, 0, 8}, heldOutSet: {0, 0, 8}}

// summaryTable returns a Markdown row for each drawn set, and an error if one misses its limits.
func summaryTable(all []result) (table string, err error) {
	t := human.NewMarkdownTable("set", "command lines", "agree", "agree without the last rule",
		"differ without a warning", "agree despite one")
	for _, set := range []string{tuningSet, heldOutSet} {
		lines := inSet(all, set)
		var got tally
		near := 0
		for _, r := range lines {
			differs := len(differences(r.measured, r.simulated)) > 0
			warned := len(r.warnings) > 0
			switch {
			case differs && !warned:
				got.differing = got.differing + 1
				got.unwarned = got.unwarned + 1
			case differs:
				got.differing++
			case warned:
				got.needless++
			}
			if len(compareMedians(r.measured, r.simulated, false)) == 0 {
				near++
			}
		}
		row := []string{set}
		for _, n := range []int{len(lines), len(lines) - got.differing, near, got.unwarned, got.needless} {
			row = append(row, fmt.Sprint(n))
		}
		t.AddRow(row...)
		if l := limits[set]; got.differing > l.differing || got.unwarned > l.unwarned || got.needless > l.needless {
			err = errors.Join(err, fmt.Errorf("set %s: got %+v, want at most %+v", set, got, l))
		}
	}
	return t.String(), err
}

// checkOrder returns an error if the simulator ranks three and five nodes otherwise than the real runs, where those
// do not overlap. The two sizes alternate in all.
func checkOrder(all []result) (err error) {
	for pair := range slices.Chunk(all, 2) {
		three := pair[0]
		five := pair[1]
		for _, i := range []int{p50Column, p99Column, goodputColumn} {
			want := clearOrder(*three.measured.columns()[i], *five.measured.columns()[i])
			got := cmp.Compare(median(*three.simulated.columns()[i]), median(*five.simulated.columns()[i]))
			if want != 0 && got != want {
				err = errors.Join(err, fmt.Errorf("%s and %s: the simulator ranks %s otherwise",
					three.name, five.name, header[i+1]))
			}
		}
	}
	return err
}

// writeStudy replaces the study's table and its CSV file.
func writeStudy(summary string, details []byte) error {
	const study, start, end = "docs/studies/twin", "<!-- agreement -->\n", "<!-- end -->"
	page, err := os.ReadFile(study + ".md")
	if err != nil {
		return err
	}
	section := regexp.MustCompile("(?s)" + start + ".*?" + end)
	if !section.Match(page) {
		return fmt.Errorf("%s.md has no section %q", study, start)
	}
	page = section.ReplaceAllLiteral(page, []byte(start+summary+end))
	return errors.Join(os.WriteFile(study+".md", page, 0o666), os.WriteFile(study+".csv", details, 0o666))
}

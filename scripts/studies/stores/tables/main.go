// Command tables writes the tables that compare five stores into a page, and a figure beside it.
//
//	tables PAGE [MATRIX.csv...]
//
// It first adds the runs of the matrices to the record, a CSV file beside the page that keeps the runs of all passes.
package main

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/plot"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A trial is one run of a store: a row of matrix.csv.
type trial struct {
	store       string
	setting     string  // such as "sync_interval=always"; "" for the defaults
	fault       string  // one of trialFaults
	outage      float64 // the longest, in ms; +Inf if it lasted until the load ended
	unrecovered bool    // some nodes did not serve again after the fault
	lost, stale int     // lost writes and stale reads; -1 if unknown
}

// oldPatroni is PostgreSQL from Debian 12, which shows what has been fixed since.
const oldPatroni = "PostgreSQL 15, Patroni 3.0.2"

var (
	// trialStores maps values of --program to the names of the stores.
	trialStores = map[string]string{
		"": "etcd", "zookeeper": "ZooKeeper", "nats": "NATS", "redis": "Redis", "postgresql": "PostgreSQL",
	}
	trialOrder  = []string{"etcd", "ZooKeeper", "NATS", "Redis", "PostgreSQL", oldPatroni}
	trialFaults = []string{"leader", "isolate", "partial-partition", "pause", "power-cut", "power-cut of all"}
)

func main() {
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "usage: tables PAGE [MATRIX.csv...]")
		os.Exit(2)
	}
	if err := writeTables(os.Args[1], os.Args[2:]); err != nil {
		fmt.Fprintln(os.Stderr, "tables:", err)
		os.Exit(1)
	}
}

func writeTables(doc string, matrices []string) error {
	record := strings.TrimSuffix(doc, ".md") + ".csv"
	rows, err := recordTrials(record, matrices)
	if err != nil {
		return err
	}
	trials, inconclusive, err := parseTrials(rows)
	if err != nil {
		return fmt.Errorf("read %s: %w", record, err)
	}
	if len(trials) == 0 {
		return errors.New("no run is finished")
	}
	svg, err := drawOutages(trials)
	if err != nil {
		return err
	}
	if err := os.WriteFile(strings.TrimSuffix(doc, ".md")+".svg", svg, 0o644); err != nil {
		return err
	}
	return fillPage(doc, map[string]string{
		"runs":  fmt.Sprintf("The study has %d runs.%s\n", len(trials), inconclusiveNote(inconclusive)),
		"lost":  trialTable(trials, lostCell),
		"stale": trialTable(trials, staleCell),
	})
}

// recordColumns are the columns of the record. The seed identifies a run, because it is derived from the pass and the
// cell.
var recordColumns = strings.Fields("seed name state run_verdict program program-root program-set fault fault-target " +
	"unavailability_ms ttr_censored in_fault_gap_ms in_fault_lasted at_heal_gap_ms at_heal_lasted " +
	"lost_writes stale_reads recovers")

// Indexes into recordColumns.
const (
	seedColumn  = 0
	nameColumn  = 1
	stateColumn = 2
	rootColumn  = 5
)

// optionalColumns are missing from a matrix in which no cell sets the flag.
var optionalColumns = []string{"program", "program-root", "program-set", "fault-target"}

// recordTrials adds the finished runs of the matrices to the record, and returns all its rows. A run replaces an
// earlier one with the same seed.
func recordTrials(record string, matrices []string) ([][]string, error) {
	all := [][]string{recordColumns}
	for _, file := range append([]string{record}, matrices...) {
		b, err := os.ReadFile(file)
		if errors.Is(err, os.ErrNotExist) && file == record {
			continue
		}
		if err != nil {
			return nil, err
		}
		rows, err := csv.NewReader(bytes.NewReader(b)).ReadAll()
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", file, err)
		}
		if len(rows) == 0 {
			return nil, fmt.Errorf("read %s: it is empty", file)
		}
		from := make([]int, len(recordColumns))
		for i, name := range recordColumns {
			if from[i], err = columnIndex(rows[0], name); err != nil && !slices.Contains(optionalColumns, name) {
				return nil, fmt.Errorf("read %s: %w", file, err)
			}
		}
		for _, row := range rows[1:] {
			kept := make([]string, len(recordColumns))
			for i, at := range from {
				if at >= 0 {
					kept[i] = row[at]
				}
			}
			// Drop the cell's number and this machine's directories.
			kept[nameColumn], _, _ = strings.Cut(strings.TrimLeft(kept[nameColumn], "0123456789-"), "-program-")
			if kept[rootColumn] != "" {
				kept[rootColumn] = filepath.Base(kept[rootColumn])
			}
			if kept[stateColumn] != "finished" {
				continue
			}
			same := func(r []string) bool { return r[seedColumn] == kept[seedColumn] }
			if i := slices.IndexFunc(all, same); i >= 0 {
				all[i] = kept
			} else {
				all = append(all, kept)
			}
		}
	}
	var b bytes.Buffer
	if err := csv.NewWriter(&b).WriteAll(all); err != nil {
		return nil, err
	}
	return all, os.WriteFile(record, b.Bytes(), 0o644)
}

func inconclusiveNote(n int) string {
	switch n {
	case 0:
		return ""
	case 1:
		return " One more was inconclusive, and does not count."
	}
	return fmt.Sprintf(" %d more were inconclusive, and do not count.", n)
}

// columnIndex returns the index of the named column, or -1 and an error.
func columnIndex(names []string, name string) (int, error) {
	i := slices.Index(names, name)
	if i < 0 {
		return -1, fmt.Errorf("there is no column %s", name)
	}
	return i, nil
}

// parseTrials returns the finished runs, and how many were inconclusive.
func parseTrials(rows [][]string) (all []trial, inconclusive int, err error) {
	if len(rows) == 0 {
		return nil, 0, errors.New("it is empty")
	}
	for _, row := range rows[1:] {
		col := func(name string) string {
			i, e := columnIndex(rows[0], name)
			if e != nil {
				err = errors.Join(err, e)
				return ""
			}
			return row[i]
		}
		if col("state") != "finished" {
			continue
		}
		if col("run_verdict") == "harness" {
			inconclusive++
			continue
		}
		t := trial{
			store: trialStores[col("program")], setting: distinctSettings(col("program-set")), fault: col("fault"),
		}
		if col("program-root") == "debian12" {
			t.store = oldPatroni
		}
		if col("fault-target") == "all" {
			t.fault += " of all"
		}
		number := func(name string) float64 {
			if col(name) == "" {
				return -1
			}
			x, e := strconv.ParseFloat(col(name), 64)
			if e != nil {
				err = errors.Join(err, fmt.Errorf("%s of %s: %w", name, col("name"), e))
			}
			return x
		}
		t.outage = number("unavailability_ms")
		t.lost, t.stale = int(number("lost_writes")), int(number("stale_reads"))
		t.unrecovered = col("recovers") == "invalid"
		if col("ttr_censored") == "true" {
			ended := func(part string) bool {
				return number(part+"_gap_ms") == t.outage && col(part+"_lasted") == "false"
			}
			if !ended("in_fault") && !ended("at_heal") { // otherwise only a later, shorter outage lasted
				t.outage = math.Inf(1)
			}
		}
		if err == nil && t.outage < 0 {
			err = fmt.Errorf("%s: its outage is unclear; run it again", col("name"))
		}
		if err == nil && col("recovers") == "" {
			err = fmt.Errorf("%s: its verdict on recovery is missing; run it again", col("name"))
		}
		if err != nil {
			return nil, 0, err
		}
		if t.store == "" || !slices.Contains(trialFaults, t.fault) {
			return nil, 0, fmt.Errorf("%s is of no store or fault that the page has", col("name"))
		}
		all = append(all, t)
	}
	return all, inconclusive, nil
}

// distinctSettings returns the settings without those that all runs of a store have.
func distinctSettings(settings string) string {
	all := strings.FieldsFunc(settings, func(r rune) bool { return r == ',' || r == ' ' })
	common := func(s string) bool {
		name, _, _ := strings.Cut(s, "=")
		return name == "ttl" || name == "programs" || name == "version"
	}
	return strings.Join(slices.DeleteFunc(all, common), ", ")
}

// trialTable returns a table with a row for each store and setting, and a column for each fault.
func trialTable(trials []trial, cell func([]trial) string) string {
	headings := []string{""}
	for _, fault := range trialFaults {
		headings = append(headings, human.MarkdownCode(fault))
	}
	table := human.NewMarkdownTable(headings...)
	for _, store := range trialOrder {
		var settings []string
		for _, t := range trials {
			if t.store == store && !slices.Contains(settings, t.setting) {
				settings = append(settings, t.setting)
			}
		}
		slices.Sort(settings)
		for _, setting := range settings {
			row := []string{store}
			if setting != "" {
				row[0] += ", " + human.MarkdownCode(setting)
			}
			for _, fault := range trialFaults {
				var runs []trial
				for _, t := range trials {
					if t.store == store && t.setting == setting && t.fault == fault {
						runs = append(runs, t)
					}
				}
				text := ""
				if len(runs) > 0 {
					text = cell(runs)
				}
				row = append(row, text)
			}
			table.AddRow(row...)
		}
	}
	return table.String()
}

// lostCell returns the most writes that a run lost. It adds how many runs did not recover, whose loss is unknown.
func lostCell(runs []trial) string {
	text := maxCountCell(runs, func(t trial) int { return t.lost })
	down := 0
	for _, t := range runs {
		if t.unrecovered {
			down++
		}
	}
	if down > 0 {
		text += fmt.Sprintf("; %d of %d did not come back", down, len(runs))
	}
	return text
}

// staleCell returns the most stale reads of a run.
func staleCell(runs []trial) string {
	return maxCountCell(runs, func(t trial) int { return t.stale })
}

// maxCountCell returns the highest count of any run, and how many runs had a count above zero.
func maxCountCell(runs []trial, number func(trial) int) string {
	largest := 0
	affected := 0
	known := 0
	for _, t := range runs {
		n := number(t)
		if n >= 0 {
			known++
		}
		if n > 0 {
			largest = max(largest, n)
			affected = affected + 1
		}
	}
	switch {
	case known == 0:
		return "?"
	case affected == 0:
		return "0"
	case affected == 1:
		return fmt.Sprintf("%s in 1 of %s", human.Count(largest), human.CountOf(known, "run"))
	}
	return fmt.Sprintf("up to %s in %d of %s", human.Count(largest), affected, human.CountOf(known, "run"))
}

// drawOutages draws the outages of the stores with their default settings, while some members are up.
func drawOutages(trials []trial) ([]byte, error) {
	var runs []compare.Run
	for _, t := range trials {
		if t.setting == "" && t.store != oldPatroni && t.fault != "power-cut of all" {
			runs = append(runs, compare.Run{
				Axes:   map[string]string{"system": t.store, "fault": t.fault},
				Values: map[string]float64{measure.Unavailability: t.outage},
			})
		}
	}
	m, err := measure.Find(measure.OutageOfAll)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "stores")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	specs := plot.EachMeasure(plotspec.Spec{X: "system", Color: "fault"}, []measure.Measure{m})
	drawn, err := plot.DrawFigures(runs, specs, dir)
	if err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Clean(drawn.Paths[0]))
}

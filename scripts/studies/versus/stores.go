package main

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results/compare"
	"github.com/reckon-bench/reckon/results/compare/plots"
	"github.com/reckon-bench/reckon/results/measure"
)

// trial is a run of one of several stores: a row of matrix.csv.
type trial struct {
	store, setting string  // "NATS", "sync_interval=always"; the latter "" for the defaults
	fault          string  // one of trialFaults
	outage         float64 // the longest, in ms; +Inf where it lasted until the load ended
	again          bool    // that one had ended, and another had not when the load did
	down           bool    // members did not serve again after the fault
	lost, stale    int     // acknowledged writes that are missing at the end, and stale reads; -1 where nothing was read
}

// oldPatroni is PostgreSQL as Debian 12 has it, which shows what was mended since.
const oldPatroni = "PostgreSQL 15, Patroni 3.0.2"

var (
	// trialStores are the names of the stores, by their descriptions; "" is reckon's own.
	trialStores = map[string]string{"": "etcd", "zookeeper": "ZooKeeper", "nats": "NATS", "redis": "Redis", "postgresql": "PostgreSQL"}
	trialOrder  = []string{"etcd", "ZooKeeper", "NATS", "Redis", "PostgreSQL", oldPatroni}
	trialFaults = []string{"leader", "isolate", "partial-partition", "pause", "power-cut", "power-cut of all"}
)

// writeStores puts the tables into the page, and the figure beside it.
func writeStores(doc string, matrices []string) error {
	record := strings.TrimSuffix(doc, ".md") + ".csv"
	rows, err := recordTrials(record, matrices)
	if err != nil {
		return err
	}
	trials, left, err := trialsOf(rows)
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
	return fill(doc, map[string]string{
		"runs":    fmt.Sprintf("These are %d runs.%s\n", len(trials), inconclusive(left)),
		"outages": trialTable(trials, outages),
		"lost":    trialTable(trials, lost),
		"stale":   trialTable(trials, func(of []trial) string { return most(of, func(t trial) int { return t.stale }) }),
	})
}

// recorded are the columns of the record beside the page, which has a row for every finished run of every pass.
// The first tells runs apart: a cell's seed is derived from the pass and from all that the cell is.
var recorded = strings.Fields("seed name state run_verdict program program-root program-set fault fault-target " +
	"unavailability_ms ttr_censored in_fault_gap_ms in_fault_lasted at_heal_gap_ms at_heal_lasted " +
	"lost_writes stale_reads recovers")

// optional are the columns that a matrix lacks where no cell has the flag.
var optional = []string{"program", "program-root", "program-set", "fault-target"}

// recordTrials adds the finished runs of the matrices to the record, in place of earlier ones of the same pass, and
// returns all that it has then.
func recordTrials(record string, matrices []string) ([][]string, error) {
	all := [][]string{recorded}
	for _, file := range append([]string{record}, matrices...) {
		b, err := os.ReadFile(file)
		if errors.Is(err, os.ErrNotExist) && file == record {
			continue
		}
		if err != nil {
			return nil, err
		}
		rows, err := csv.NewReader(bytes.NewReader(b)).ReadAll()
		if err != nil || len(rows) == 0 {
			return nil, fmt.Errorf("read %s: %w", file, cmp.Or(err, errors.New("it is empty")))
		}
		from := make([]int, len(recorded))
		for i, name := range recorded {
			if from[i], err = column(rows[0], name); err != nil && !slices.Contains(optional, name) {
				return nil, fmt.Errorf("read %s: %w", file, err)
			}
		}
		for _, row := range rows[1:] {
			kept := make([]string, len(recorded))
			for i, at := range from {
				if at >= 0 {
					kept[i] = row[at]
				}
			}
			// The cell without its number in the matrix, and without this machine's directories.
			kept[1], _, _ = strings.Cut(strings.TrimLeft(kept[1], "0123456789-"), "-program-")
			if kept[5] != "" {
				kept[5] = filepath.Base(kept[5])
			}
			if kept[2] != "finished" {
				continue
			}
			same := func(r []string) bool { return r[0] == kept[0] }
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

func inconclusive(n int) string {
	switch n {
	case 0:
		return ""
	case 1:
		return " One more was inconclusive, and does not count."
	}
	return fmt.Sprintf(" %d more were inconclusive, and do not count.", n)
}

// column returns the place of the column with the name.
func column(names []string, name string) (int, error) {
	i := slices.Index(names, name)
	if i < 0 {
		return -1, fmt.Errorf("there is no column %s", name)
	}
	return i, nil
}

// trialsOf returns the finished runs, and how many were inconclusive.
func trialsOf(rows [][]string) (all []trial, left int, err error) {
	if len(rows) == 0 {
		return nil, 0, errors.New("it is empty")
	}
	for _, row := range rows[1:] {
		col := func(name string) string {
			i, e := column(rows[0], name)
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
			left++
			continue
		}
		t := trial{store: trialStores[col("program")], setting: chosen(col("program-set")), fault: col("fault")}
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
		t.outage, t.lost, t.stale, t.down = number("unavailability_ms"), int(number("lost_writes")), int(number("stale_reads")), col("recovers") == "invalid"
		if col("ttr_censored") == "true" {
			ended := func(part string) bool { return number(part+"_gap_ms") == t.outage && col(part+"_lasted") == "false" }
			if t.again = ended("in_fault") || ended("at_heal"); !t.again {
				t.outage = math.Inf(1)
			}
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
	return all, left, nil
}

// chosen returns the settings without those that all runs of a store have.
func chosen(settings string) string {
	all := strings.FieldsFunc(settings, func(r rune) bool { return r == ',' || r == ' ' })
	common := func(s string) bool {
		name, _, _ := strings.Cut(s, "=")
		return name == "ttl" || name == "programs" || name == "version"
	}
	return strings.Join(slices.DeleteFunc(all, common), ", ")
}

// trialTable returns a table with a row for each store and setting, and a column for each fault.
func trialTable(trials []trial, cell func([]trial) string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "| | `%s` |\n|%s\n", strings.Join(trialFaults, "` | `"), strings.Repeat(" --- |", 1+len(trialFaults)))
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
				row[0] += ", `" + setting + "`"
			}
			for _, fault := range trialFaults {
				var of []trial
				for _, t := range trials {
					if t.store == store && t.setting == setting && t.fault == fault {
						of = append(of, t)
					}
				}
				text := ""
				if len(of) > 0 {
					text = cell(of)
				}
				row = append(row, text)
			}
			fmt.Fprintf(&b, "| %s |\n", strings.Join(row, " | "))
		}
	}
	return b.String()
}

// outages returns the median in seconds, with its 95 % interval where there are enough runs, and how often service was
// down again when the load ended.
func outages(of []trial) string {
	var all []float64
	again := 0
	for _, t := range of {
		all = append(all, t.outage/1000)
		if t.again {
			again++
		}
	}
	slices.Sort(all)
	text := func(x float64) string {
		if math.IsInf(x, 1) {
			return "to the end"
		}
		return amount.Number(x)
	}
	median := text(stats.Median(all))
	if n := len(all); n%2 == 0 && math.IsInf(all[n/2], 1) && !math.IsInf(all[n/2-1], 1) {
		median = text(all[n/2-1]) + " or to the end" // half of them came back
	}
	if k := stats.MedianRank(len(all)); k > 0 && all[k-1] < all[len(all)-k] {
		median += fmt.Sprintf(" (%s–%s)", text(all[k-1]), text(all[len(all)-k]))
	}
	if again > 0 {
		median += fmt.Sprintf("; in %d of %d down again at the end", again, len(all))
	}
	return median
}

// lost returns how many acknowledged writes a run lost at most, and how often members did not serve again, so
// that nobody knows.
func lost(of []trial) string {
	text, down := most(of, func(t trial) int { return t.lost }), 0
	for _, t := range of {
		if t.down {
			down++
		}
	}
	if down > 0 {
		text += fmt.Sprintf("; %d of %d did not come back", down, len(of))
	}
	return text
}

// most returns the largest number of a run, and in how many runs there were any.
func most(of []trial, number func(trial) int) string {
	largest, any, known := 0, 0, 0
	for _, t := range of {
		n := number(t)
		if n >= 0 {
			known++
		}
		if n > 0 {
			largest, any = max(largest, n), any+1
		}
	}
	switch {
	case known == 0:
		return "?"
	case any == 0:
		return "0"
	case any == 1:
		return fmt.Sprintf("%s in 1 of %d runs", amount.Count(largest), known)
	}
	return fmt.Sprintf("up to %s in %d of %d runs", amount.Count(largest), any, known)
}

// drawOutages draws the outages of the stores with their default settings, while some members are up.
func drawOutages(trials []trial) ([]byte, error) {
	var runs []compare.Run
	for _, t := range trials {
		if t.setting == "" && t.store != oldPatroni && t.fault != "power-cut of all" {
			runs = append(runs, compare.Run{
				Axes: map[string]string{"system": t.store, "fault": t.fault}, Values: map[string]float64{measure.Unavailability: t.outage},
			})
		}
	}
	m, err := measure.Find(measure.Unavailability)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "versus")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	paths, err := plots.Draw(runs, plots.Axes{X: "system", Colour: "fault"}, []measure.Measure{m}, dir)
	if err != nil {
		return nil, err
	}
	return os.ReadFile(filepath.Clean(paths[0]))
}

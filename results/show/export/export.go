// Package export writes the operations of a recorded run for other programs: spreadsheets, data
// frames, Jepsen's and etcd's checkers, and the scripts of the first reckon, a benchmark of consensus systems
// under failures (https://github.com/Cjen1/reckon).
//
//	err := export.Write(w, "csv", run)
//
// It adds nothing to a run's record but times in the format's units. The table of a matrix also describes each cell,
// and says how each operation counts. No operation of the stages asked for is left out, except reads whose answer is
// not known in formats that cannot express them.
package export

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A Run is the recorded run to export.
type Run struct {
	Epoch time.Time     // wall-clock time of the record's epoch
	Load  time.Duration // start of the load, since the epoch
	// Each calls do with every operation, in the order of the record, until do returns an error,
	// and returns that.
	Each func(do func(*history.Op) error) error
	// Notices does the same with what watch streams received.
	Notices func(do func(*history.Notice) error) error
	// All adds the operations outside the load: the preload, and the final reads from each member.
	All bool
	// SafeCells keeps spreadsheets from taking the cells of csv for formulas.
	SafeCells bool
	// Name labels the series of openmetrics, and Events, in order of time, have its metrics and faults.
	Name   string
	Events []history.Event
}

// A format is one way to write operations. All write them one at a time, except edn, which sorts
// them.
type format struct {
	name, doc string
	write     func(io.Writer, Run) error
}

var formats = []format{
	{"reckon-json", "an array of results as the first reckon (github.com/Cjen1/reckon) writes it, " +
		"times in Unix seconds", writeJSON},
	{"csv", "a row for each operation", writeCSV},
	{"parquet", "the same columns, compressed, for pandas, DuckDB, R", writeParquet},
	{"etcd-robustness", "operations.json of a client report of etcd's robustness tests, for their validators: preload and load", func(w io.Writer, r Run) error {
		return writeRobustness(w, func(do func(*history.Op) error) error { return r.each(do, history.Preload) })
	}},
	{"etcd-watches", "watch.json of the same report: the run's watch streams", func(w io.Writer, r Run) error {
		if r.Notices == nil {
			return nil
		}
		return writeRobustnessWatches(w, r.Notices)
	}},
	{"edn", "a Jepsen history: a line for each invocation and completion, in order of time, with the preload, without reads whose answer is not known", writeEDN},
	{"openmetrics", "the nodes' metrics, latency, errors and faults over time, for Prometheus", writeOpenMetrics},
}

// Formats returns the names of the formats.
func Formats() (names []string) {
	for _, f := range formats {
		names = append(names, f.name)
	}
	return names
}

// Describe returns a line for each format.
func Describe() string {
	var b strings.Builder
	for _, f := range formats {
		fmt.Fprintf(&b, "  %-16s %s\n", f.name, f.doc)
	}
	return b.String()
}

// Write writes the run in the named format. Its memory does not grow with the run, except for edn,
// which takes about 450 bytes an operation, and openmetrics, which holds its samples. The error for an unknown format
// names the nearest and lists all.
func Write(w io.Writer, name string, r Run) error {
	f, err := find(name)
	if err != nil {
		return err
	}
	b := bufio.NewWriterSize(w, 1<<16)
	if err := f.write(b, r); err != nil {
		return fmt.Errorf("export %s: %w", name, err)
	}
	if err := b.Flush(); err != nil {
		return fmt.Errorf("export %s: %w", name, err)
	}
	return nil
}

// Known returns an error for a name that is not a format: it names the nearest and lists all.
func Known(name string) error {
	_, err := find(name)
	return err
}

func find(name string) (format, error) {
	for _, f := range formats {
		if f.name == name || f.name == "reckon-"+name {
			return f, nil
		}
	}
	return format{}, flags.Suggest("format", name, Formats())
}

// each calls do with the operations of the stages asked for, and of those that a format adds.
func (r Run) each(do func(*history.Op) error, also ...history.Stage) error {
	return r.Each(func(o *history.Op) error {
		if !r.includes(o.Stage) && !slices.Contains(also, o.Stage) {
			return nil
		}
		return do(o)
	})
}

// includes reports whether the stage was asked for.
func (r Run) includes(s history.Stage) bool { return r.All || s == history.Load }

// unix returns the instant in Unix seconds.
func (r Run) unix(at time.Duration) float64 {
	t := r.Epoch.Add(at)
	return float64(t.Unix()) + float64(t.Nanosecond())/1e9 // a float does not hold all the nanoseconds
}

// since returns the instant in seconds since the start of the load, as in summary.json.
func (r Run) since(at time.Duration) float64 { return (at - r.Load).Seconds() }

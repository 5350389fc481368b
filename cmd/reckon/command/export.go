package command

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/export"
)

var formatByExtension = map[string]string{
	".csv": "csv", ".parquet": "parquet", ".edn": "edn", ".json": "reckon-json", ".om": "openmetrics",
}

func newExport() *cobra.Command {
	var (
		format, out string
		all, safe   bool
	)
	cmd := &cobra.Command{
		Use:     "export DIR --format FORMAT",
		Short:   "Write a run for other programs: JSON, CSV, Parquet, OpenMetrics, a Jepsen history",
		GroupID: groupRecords,
		Long: "Write the operations of a recorded run for other programs, to standard output or a file. " +
			"A matrix becomes one table, as csv or parquet. Formats:\n" + export.Describe(),
		Example: "  reckon export runs/latest --format parquet -o ops.parquet",
		Args:    requireOneDir, RunE: func(_ *cobra.Command, args []string) error {
			format = cmp.Or(format, formatByExtension[strings.ToLower(filepath.Ext(out))])
			if format == "" {
				return errors.New("export needs --format, such as csv or json; reckon export -h describes them all")
			}
			if err := export.Known(format); err != nil {
				return fmt.Errorf("--format: %w", err)
			}
			if safe && format != "csv" {
				return fmt.Errorf("--safe-cells only applies to --format csv, not to %s", format)
			}
			if isMatrixDir(args[0]) {
				return exportMatrix(args[0], out, format, all, safe)
			}
			dir, err := results.Open(args[0])
			if err != nil {
				return err
			}
			run, err := recordedRun(dir, all)
			if err != nil {
				return cli.HarnessError(err)
			}
			run.SafeCells = safe
			return exportTo(out, func(w io.Writer) error { return export.Write(w, format, run) })
		},
	}
	cmd.Flags().StringVar(&format, "format", "",
		strings.Join(export.Formats(), ", ")+" (default: by the extension of --output)")
	cmd.Flags().StringVarP(&out, "output", "o", "", "the file, which must not exist (default standard output)")
	cmd.Flags().BoolVar(&all, "all", false,
		"every operation, not only those of the load: the preload, and the final reads from each member, too")
	cmd.Flags().BoolVar(&safe, "safe-cells", false,
		"of csv: put an apostrophe before text that a spreadsheet would take for a formula")
	return cmd
}

// recordedRun prepares the run in the directory for export. With all, that includes operations outside the load.
func recordedRun(dir *results.Dir, all bool) (export.Run, error) {
	unneeded := []string{results.ChangesFile, results.PassesFile, answers.File, results.APIFile, results.PlanName}
	if err := results.CheckRecord(dir, unneeded...); err != nil {
		fmt.Fprintln(os.Stderr, "warning: the export may lack a part of the run, because", err)
	}
	events, err := dir.Events()
	if err != nil {
		return export.Run{}, err
	}
	path, err := filepath.EvalSymlinks(dir.Path()) // "latest" is no name
	if err != nil {
		return export.Run{}, err
	}
	run := export.Run{All: all, Name: filepath.Base(path), Events: events}
	h := history.History{Events: events}
	run.Load, _ = h.PhaseStart(history.PhaseLoad)
	if run.Epoch, err = epochOf(dir, events); err != nil {
		return run, err
	}
	mark := serializableMarker(dir)
	run.Each = func(do func(*history.Op) error) error {
		note, err := dir.EachOp(func(o *history.Op) error { return do(mark(o)) })
		if errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("the run has no %s; sites and gates keep only summaries, so export the original run",
				results.OpsFile)
		}
		if note != "" {
			fmt.Fprintln(os.Stderr, "reckon:", history.Printable(note))
		}
		return err
	}
	rec, err := results.OpenRecording(dir)
	run.Notices = func(do func(*history.Notice) error) error {
		for n := range rec.Notices() {
			if err := do(n); err != nil {
				return err
			}
		}
		return rec.Err()
	}
	return run, err
}

// serializableMarker returns a function that marks the reads of a run with --reads serializable, which its record does
// not. It leaves the operations of other stores with local reads as they are, so that a checker can show their
// staleness. A record without a readable plan stays as it is too.
func serializableMarker(dir *results.Dir) func(*history.Op) *history.Op {
	file, _ := dir.ReadPlan() // dir.Plan would fail if an input file is gone
	var p plan.Plan
	p.Setting.Eventual = slices.Contains(file.Flags["reads"], "serializable")
	return func(o *history.Op) *history.Op {
		if o.Verb != history.Data { // the flag does not change keep-alives
			return o
		}
		return p.LocalRead(o)
	}
}

// epochOf returns the wall-clock time of the record's epoch. For older records, which lack it, it returns the plan's
// start time, which is a fraction of a second off.
func epochOf(dir *results.Dir, events []history.Event) (time.Time, error) {
	for _, e := range events {
		if epoch, ok := e.Epoch(); ok {
			return epoch, nil
		}
	}
	file, err := dir.ReadPlan()
	if err != nil {
		return time.Time{}, err
	}
	if file.Started.IsZero() {
		return time.Time{}, errors.New("the record does not say when it was made")
	}
	fmt.Fprintln(os.Stderr,
		"reckon: the record does not hold the wall clock's time of its epoch: "+
			"times are shifted by some tenths of a second")
	return file.Started, nil
}

// exportTo writes to the file, or to standard output if the path is empty. It leaves no partial
// file.
func exportTo(path string, write func(io.Writer) error) error {
	if path == "" {
		return exportError(write(cli.Data(os.Stdout)))
	}
	return cli.CreateWhole(path, func(path string) error {
		f, err := os.Create(path)
		if err != nil {
			return fmt.Errorf("export: %w", err)
		}
		return exportError(errors.Join(write(f), f.Close()))
	})
}

// exportError marks err as a harness error, unless it says that the format cannot express the record. Another format
// may work in that case.
func exportError(err error) error {
	if errors.As(err, new(export.InexpressibleError)) {
		return err
	}
	return cli.HarnessError(err)
}

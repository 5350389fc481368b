package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	matrixcmd "github.com/reckon-bench/reckon/cmd/reckon/matrix"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/series"
	"github.com/reckon-bench/reckon/workloads/app/drill"
)

// begin plans a new drill, and runs it.
func (c *call) begin(config drill.Config) error {
	shard, err := matrix.AskedShard(c.shard, os.Getenv, os.Stderr)
	if err != nil {
		return err
	}
	d, err := c.planDrill(config, filepath.Dir(filepath.Clean(cmp.Or(c.location, defaultLocation()))))
	if err != nil {
		return err
	}
	for _, note := range d.Notes() {
		fmt.Fprintln(os.Stderr, history.Printable(note))
	}
	if c.dryRun {
		_, err := os.Stdout.Write(d.Matrix)
		return err
	}
	dir, err := createDirectory(cmp.Or(c.location, defaultLocation()), d, shard)
	if err != nil {
		return err
	}
	unlock, err := matrixcmd.Lock(dir.Path())
	if err != nil {
		return err
	}
	defer unlock()
	return c.runScenarios(dir, d)
}

func timestamp() string { return time.Now().Format("20060102-150405") }

// defaultLocation returns runs/drill-TIME, with the process ID if another drill has that name.
func defaultLocation() string {
	location := filepath.Join("runs", "drill-"+timestamp())
	if _, err := os.Lstat(location); err == nil {
		return fmt.Sprintf("%s-%d", location, os.Getpid())
	}
	return location
}

func createDirectory(location string, d *drill.Drill, shard matrix.Shard) (*campaign.Dir, error) {
	f, err := matrix.Parse("drill", d.Matrix)
	if err == nil {
		f, err = f.Masked()
	}
	if err != nil {
		return nil, err
	}
	cells, err := f.Cells()
	if err != nil {
		return nil, err
	}
	if err := f.Plan(cells); err != nil {
		return nil, err
	}
	dir, err := campaign.Create(location, f, cells, shard, results.ProgramVersion(results.ThisVersions()))
	if err != nil {
		return nil, err
	}
	dir.Index.Notes = append(dir.Index.Notes, d.Notes()...)
	if d.Control != nil {
		d.Control.Flags = f.Secrets.MaskFlags(d.Control.Flags)
	}
	return dir, errors.Join(results.WritePrivate(dir.Path(), nil, f.Secrets), drill.WritePlan(dir.Path(), d))
}

func (c *call) resumeDrill() error {
	d, err := drill.ReadPlan(c.resume)
	if errors.Is(err, drill.ErrNewerFormat) {
		return fmt.Errorf("--resume %s: %s: %w", c.resume, drill.PlanFile, err)
	} else if err != nil {
		return fmt.Errorf("--resume %s: not the directory of a drill: %w", c.resume, err)
	}
	unlock, err := matrixcmd.Lock(c.resume)
	if err != nil {
		return err
	}
	defer unlock()
	dir, err := matrixcmd.Reopen(c.resume)
	if err != nil {
		return err
	}
	matrixcmd.NoteReused(dir, "begin a new drill")
	return c.runScenarios(dir, d)
}

// runScenarios runs the unfinished scenarios, and prints the result. The caller holds the directory's lock.
func (c *call) runScenarios(dir *campaign.Dir, d *drill.Drill) error {
	if err := matrixcmd.Prepare(dir.Index.Cells, 1); err != nil {
		return err
	}
	ctx, stop := series.Interruptible()
	defer stop()
	defer results.PrintPrivate(os.Stderr, dir.Path())
	dir.Index.KeepData = dir.Index.KeepData || c.keepData
	dir.Index.FailOnWarning = dir.Index.FailOnWarning || c.failOn != ""
	runner := matrixcmd.Runner{KeepData: dir.Index.KeepData}
	if err := runner.JoinSecrets(dir); err != nil {
		return err
	}
	progress := startProgress(history.PrintableWriter(os.Stderr), d, dir.Index, c.options.Jobs)
	defer context.AfterFunc(ctx, progress.announceInterrupt)()
	control := openControl(d, dir.Path(controlDir), progress)
	c.options.Start = func(ctx context.Context, cell *index.Cell, dir, log string) campaign.Exit {
		end := progress.track(cell.Label, d.Estimate(drill.TaskOf(cell)))
		runCtx := ctx
		if cell.Label == drill.StaleView {
			runCtx = c.withViewDiff(ctx)
		}
		ended := runner.Run(runCtx, cell.Cell, dir, log, nil)
		end()
		progress.announceProblems(cell.Label, dir)
		return control.confirm(ctx, dir, ended)
	}
	c.options.Watch = func(cell *index.Cell) {
		if cell.State == index.Finished {
			progress.printVerdict(dir.Index, cell, dir.Path(index.CellsDir, cell.Name))
		}
	}
	if err := dir.Run(ctx, c.options); err != nil {
		return cli.HarnessError(err)
	}
	return matrixcmd.Print(os.Stdout, dir)
}

package matrix

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// Prepare returns an error if this machine cannot run a cell that is not finished, and finds or
// builds the program of every system, before the matrix's own directory is made. jobs cells run at a time.
func Prepare(cells []*index.Cell, jobs int) error {
	if slices.ContainsFunc(cells, func(c *index.Cell) bool { return c.Simulated }) {
		return nil // they need no hosts and no programs
	}
	if err := launch.Possible(); err != nil {
		return err
	}
	// exact maps each system in the file to its pinned version, as a patch release may appear while the matrix runs.
	exact := map[string]string{}
	for _, c := range cells {
		if c.System != "" {
			exact[c.Args.System] = c.System
		}
	}
	// Cells with the same key need the same of the machine and of the system's program.
	key := func(c *index.Cell) string { return fmt.Sprintln(c.Plan().Args.System, c.Args.Fault, c.Flags) }
	seen := map[string]bool{}
	for _, c := range cells {
		if !c.Pending() {
			continue
		}
		if system := exact[c.Args.System]; system != "" && c.System == "" {
			if err := c.Pin(system); err != nil {
				return err
			}
		}
		if seen[key(c)] {
			continue
		}
		p := c.Plan()
		if err := launch.CheckLinks(p); err != nil {
			return fmt.Errorf("cell %d: %w", c.Number, err)
		}
		if err := launch.CheckPlacement(p, jobs); err != nil {
			return fmt.Errorf("cell %d: %w", c.Number, err)
		}
		if err := launch.Allowed(p); err != nil {
			return fmt.Errorf("cell %d: %w", c.Number, err)
		}
		if err := launch.Prepare(c.Plan()); err != nil {
			return err
		}
		exact[c.Args.System] = c.Plan().Import.GivenSystem(c.Plan().Args.System)
		if err := c.Pin(exact[c.Args.System]); err != nil {
			return err
		}
		seen[key(c)] = true
	}
	return nil
}

// checkSimulable returns an error for the first of the planned cells that the simulator refuses.
func checkSimulable(f *matrix.File, cells []*matrix.Cell, simulator launch.Simulator) error {
	seen := map[*plan.Plan]bool{} // repeats share their plan
	for _, c := range cells {
		if c.Plan() == nil || seen[c.Plan()] {
			continue
		}
		seen[c.Plan()] = true
		if err := simulator.Check(c.Plan()); err != nil {
			return fmt.Errorf("%s: cell %d (%s): %w", f.Name, c.Number, c.Args, err)
		}
	}
	return nil
}

// resultLocation returns runs/matrix-TIME, with a number appended where that is taken.
func resultLocation() string {
	return unusedPath(filepath.Join("runs", "matrix-"+time.Now().Format(timeInName)))
}

// timeInName is the layout of a time in the name of a directory.
const timeInName = "20060102-150405"

// unusedPath returns base, with a number appended if that exists.
func unusedPath(base string) string {
	path := base
	for i := 2; i < 100; i++ {
		if _, err := os.Lstat(path); err != nil {
			break
		}
		path = fmt.Sprintf("%s-%d", base, i)
	}
	return path
}

// Lock keeps another reckon from working in the matrix's directory until unlock is called.
func Lock(path string) (unlock func(), err error) {
	f, err := results.OpenRegular(filepath.Join(path, index.MatrixFile))
	if errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("open matrix directory %s: not a matrix: it has no matrix.yaml", path)
	} else if err != nil {
		return nil, fmt.Errorf("open matrix directory: %w", err)
	}
	defer f.Close()
	return launch.LockWithFile(f.Name(), matrix.Shard{}) // earlier releases lock that file too
}

package matrix

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/results/judge"
	"github.com/reckon-bench/reckon/results/matrix"
	"github.com/reckon-bench/reckon/results/matrix/campaign"
	"github.com/reckon-bench/reckon/results/series"
)

// A Runner runs the cells of a matrix, each as a child process.
type Runner struct {
	KeepData bool   // keep the data of nodes and workers of every run
	WorkDir  string // where cells run before their records are copied to the matrix; "" for there
}

// drawing is how long a cell may take beyond everything that has a bound of its own.
const drawing = 5 * time.Minute

// Run runs the cell in dir and returns how its process ended. The process's output goes to the file
// log, and each of its lines to say. When ctx ends the process is interrupted, once.
func (r Runner) Run(ctx context.Context, c *matrix.Cell, dir, log string, say func(line string)) campaign.Exit {
	out, err := os.OpenFile(log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o666)
	if err != nil {
		return campaign.Exit{Status: -1, Why: err.Error()}
	}
	defer out.Close()
	if r.WorkDir == "" {
		return r.process(c, dir, out, say).Run(ctx)
	}
	away, err := newElsewhere(r.WorkDir, c.Name, dir)
	if err != nil {
		return campaign.Exit{Status: -1, Why: err.Error()}
	}
	p := r.process(c, away.run, out, say)
	p.Replace = strings.NewReplacer(away.run, dir)
	e := p.Run(ctx)
	if err := away.bring(dir, func(err error) { fmt.Fprintln(out, "warning:", err) }); err != nil {
		e.Status, e.Why = -1, err.Error()
	}
	return e
}

// process returns the process that runs the cell in dir.
func (r Runner) process(c *matrix.Cell, dir string, log io.Writer, say func(line string)) series.Process {
	args := append(append([]string{c.Command()}, c.Arguments()...), "--result-location="+dir)
	if r.KeepData {
		args = append(args, "--keep-data")
	}
	return series.Process{Args: args, Log: log, Line: say, Limit: limit(c)}
}

// limit returns how long the run may take. One that has not ended by then never will.
func limit(c *matrix.Cell) time.Duration {
	p := c.Plan()
	return p.Bounds.Ready + p.Bounds.Preload + p.Options.Duration + p.Options.OpTimeout + p.Bounds.Settle + p.Bounds.Final + judge.CheckTime + drawing
}

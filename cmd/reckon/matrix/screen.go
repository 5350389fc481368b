// Package matrix implements the commands matrix and merge: it runs the cells of a matrix, shows their progress, and
// joins shards or observed runs.
package matrix

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// A screen shows the progress of a matrix: a line for each finished cell and below these, on a
// terminal, a table of the running cells and the totals, which is kept up to date.
type screen struct {
	out   io.Writer
	live  bool
	dir   *campaign.Dir
	jobs  int
	total int // cells, without those that are not run

	mu         sync.Mutex
	running    []*runningCell
	tableLines int                       // how many lines of the table are on the screen
	ended      map[string]results.Status // verdicts of finished cells, by name
	counts     map[results.Status]int    // of the verdicts in ended
	left       time.Duration             // estimate for the cells that have not begun
	ctx        context.Context           // done once the screen is closed
	cancel     context.CancelFunc
}

type runningCell struct {
	cell  *index.Cell
	began time.Time
	line  string // its last line of output
}

// newScreen returns a screen on out for the matrix in dir. jobs is the number of cells that run at a time.
func newScreen(out io.Writer, dir *campaign.Dir, jobs int) *screen {
	s := &screen{out: out, live: cli.Columns(out) > 0, dir: dir, jobs: jobs, ended: map[string]results.Status{}}
	s.counts, s.total = map[results.Status]int{}, len(dir.Index.Cells)
	s.ctx, s.cancel = context.WithCancel(context.Background())
	for _, c := range dir.Index.Cells {
		if c.State == index.Finished {
			s.markEnded(c)
		} else if c.Pending() {
			s.left += c.Estimate()
		} else {
			s.total--
		}
	}
	fmt.Fprintf(out, "%s\n", dir)
	fmt.Fprintf(out, "seed %d  %s, %d finished  about %v to go\n",
		dir.Index.Seed, cellCount(s.total), len(s.ended), roundEstimate(s.left/time.Duration(jobs)))
	if s.live {
		go s.redraw()
	}
	return s
}

// redraw keeps the times in the table up to date.
func (s *screen) redraw() {
	clock.Every(s.ctx, 500*time.Millisecond, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.drawTable()
	})
}

// Line notes the last line of output of the cell's run.
func (s *screen) Line(c *index.Cell, line string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, u := range s.running {
		if u.cell == c {
			u.line = line
		}
	}
}

// Turn must be called when a cell starts, and again when it ends.
func (s *screen) Turn(c *index.Cell) {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.running, func(u *runningCell) bool { return u.cell == c })
	if i < 0 {
		s.running = append(s.running, &runningCell{cell: c, began: time.Now()})
		if verdict, again := s.ended[c.Name]; again { // it was inconclusive
			s.counts[verdict]--
			delete(s.ended, c.Name)
		} else {
			s.left -= c.Estimate()
		}
		s.drawTable()
		return
	}
	s.running = slices.Delete(s.running, i, i+1)
	s.erase()
	if c.State == index.Finished {
		s.markEnded(c)
	}
	total := strconv.Itoa(s.total)
	cli.Line(s.out, fmt.Sprintf("%*d/%s  ", len(total), len(s.ended), total), s.cellLine(c))
	s.drawTable()
}

func (s *screen) markEnded(c *index.Cell) {
	s.ended[c.Name] = c.Outcome.Verdict
	s.counts[c.Outcome.Verdict]++
}

// cellLine returns the line for a cell that has ended, with the measures of the matrix's table.
func (s *screen) cellLine(c *index.Cell) string {
	if c.State != index.Finished {
		return fmt.Sprintf("%-9s %s", strings.ToUpper(string(c.State)), c.Name)
	}
	o := c.Outcome
	parts := []string{fmt.Sprintf("%-8s %s", strings.ToUpper(c.StatusLabel()), c.Name)}
	if m := o.Metrics; m != nil {
		if m.Censored {
			parts = append(parts, "the load ended during an outage")
		}
		alone := &index.Index{Cells: []*index.Cell{c}, Baseline: s.dir.Index.Baseline}
		for _, m := range report.NewTable(alone, s.dir.File().Figures(), s.dir.Path()).Measures {
			if (m.Reading(c).Number() != 0 || m.Higher) && (!m.Optional || m.Name == measure.Errors) {
				parts = append(parts, m.Heading+" "+m.Describe(c))
			}
		}
	}
	parts = append(parts, fmt.Sprintf("%.1f s", o.Took))
	if n := len(o.Attempts); n > 0 {
		parts = append(parts, fmt.Sprintf("attempt %d", n+1))
	}
	if !c.Passed() {
		parts = append(parts, o.Reason)
	}
	return history.Printable(strings.Join(parts, "  "))
}

// erase removes the table from the screen.
func (s *screen) erase() {
	if s.tableLines > 0 {
		fmt.Fprintf(s.out, "\x1b[%dA\x1b[J", s.tableLines) // up by that many lines, then clear to the end of the screen
		s.tableLines = 0
	}
}

// drawTable replaces the table on a terminal. The caller must hold s.mu.
func (s *screen) drawTable() {
	if !s.live {
		return
	}
	width := cli.Columns(s.out)
	var lines []string
	for _, u := range s.running {
		lines = append(lines, history.Printable(fmt.Sprintf("  %5.1fs  %s  %s", time.Since(u.began).Seconds(), u.cell.Name, u.line)))
	}
	lines = append(lines, s.totalsLine())
	s.erase()
	for _, l := range lines {
		fmt.Fprintln(s.out, cli.Truncate(cli.OneLine(l), width-1))
	}
	s.tableLines = len(lines)
}

// totalsLine returns the last line of the table.
func (s *screen) totalsLine() string {
	left := s.left
	for _, u := range s.running {
		left += max(0, u.cell.Estimate()-time.Since(u.began))
	}
	parts := []string{fmt.Sprintf("%d of %d cells", len(s.ended), s.total)}
	for _, v := range []results.Status{results.StatusValid, results.StatusInvalid, results.StatusInconclusive, results.StatusUnknown} {
		if n := s.counts[v]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, v.Label()))
		}
	}
	return strings.Join(append(parts, fmt.Sprintf("about %v to go", roundEstimate(left/time.Duration(s.jobs)))), "  ")
}

func cellCount(n int) string {
	if n == 1 {
		return "1 cell"
	}
	return fmt.Sprintf("%d cells", n)
}

func roundEstimate(d time.Duration) time.Duration {
	if d > time.Hour {
		return d.Round(time.Minute)
	}
	return d.Round(time.Second)
}

// Close removes the table.
func (s *screen) Close() {
	s.cancel()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.erase()
	s.live = false
}

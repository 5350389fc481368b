package hunt

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/hunt"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/series"
)

// NewSearch returns the command.
func NewSearch(group string) *cobra.Command {
	var s searcher
	cmd := &cobra.Command{
		Use: "search FILE.yaml", Short: "Look for unknown bugs in runs with random workloads, faults and flags", GroupID: group,
		Long: `search draws runs from the arguments, faults and flags that a file lists, with several faults that overlap.
It prefers what has shown new log lines, errors, orders of events or near misses. What it has tried is in a small
file, so the next call continues. It keeps the first runs of each failure that the file does not explain, and
removes all others. The exit status is 1 if this call found such a failure, and 4 if no run had a result.`,
		Example: `  reckon search examples/search.yaml --within 10m
  reckon search examples/search.yaml --tables`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 {
				return errors.New("search wants one file, for example: reckon search examples/search.yaml")
			}
			return nil
		},
		RunE: func(_ *cobra.Command, args []string) error { return conditions.ExplainMissing(s.run(args[0]), args[0]) },
	}
	fs := cmd.Flags()
	fs.StringVar(&s.statePath, "state", "", "the file of what was tried (default FILE.state.yaml)")
	fs.StringVar(&s.location, "result-location", "", "the directory of the runs, which must not exist (default runs/TIME-search)")
	flags.SecondsVar(fs, &s.within, "within", 2*time.Hour, "begin no run later than this")
	fs.IntVar(&s.maxRuns, "runs", 0, "make no more runs than these (default no limit)")
	fs.StringVar(&s.until, "until", "", "invalid: stop at the first failure that the file does not explain")
	fs.IntVar(&s.jobs, "jobs", 1, "how many runs at a time")
	fs.StringSliceVar(&s.areaNames, "area", nil, "search only the areas with these names")
	fs.StringVar(&s.pause, "pause-while", "", "a shell command: no run begins while it succeeds")
	fs.BoolVar(&s.tables, "tables", false, "run nothing, and print what was tried and what that leaves open, in Markdown")
	return cmd
}

// A searcher holds the flags and the progress of one call of reckon search.
type searcher struct {
	statePath, location, until, pause string
	within                            time.Duration
	maxRuns, jobs                     int
	areaNames                         []string
	tables                            bool

	*matrix.Space
	state      *hunt.State
	saved      []byte // the content of the state file
	runs       int    // runs of this call
	conclusive int    // how many of them had a result
	found      int    // how many of them were invalid without a known cause
	broken     int    // consecutive runs, up to the latest, that left no summary
}

// maxBrokenRuns is how many consecutive runs may leave no summary. One more ends the search, because then the machine
// is at fault.
const maxBrokenRuns = 5

// maxStateBytes bounds the size of the state file.
const maxStateBytes = 64 << 20

func (s *searcher) run(file string) (err error) {
	if err := s.open(file); err != nil {
		return err
	}
	if s.tables && s.saved == nil {
		return fmt.Errorf("--state %s: no search has written it", s.statePath)
	}
	if s.tables {
		fmt.Println(s.state.Hours())
		for _, rows := range [][][]string{s.state.ByArea(s.Areas), s.state.ByCause(s.Known), s.state.ByFault(s.Areas)} {
			fmt.Print("\n", markdownTable(rows, s.Known))
		}
		return nil
	}
	if err := launch.CheckUnused(s.location, "search never overwrites runs"); err != nil {
		return err
	}
	if err := s.prepareAreas(file); err != nil {
		return err
	}
	if err := s.saveState(); err != nil {
		return err
	}
	all := &series.Series{Location: launch.Place(s.location, "search"), Jobs: s.jobs}
	var stopped error // why no further run could be drawn
	err = launch.Series(all, func(ctx context.Context) error {
		err := series.All(ctx, all, func(yield func(hunt.Try, series.Plan) bool) { stopped = s.yieldRuns(ctx, yield) }, s.recordRun)
		if errors.Is(err, series.ErrInterrupted) { // which is one way to end a search
			return nil
		}
		return err
	})
	_ = os.Remove(all.Location) // unless runs are kept there
	verdict := s.conclude()
	return cmp.Or(err, stopped, verdict)
}

// open reads the file and the state, and checks the flags.
func (s *searcher) open(file string) (err error) {
	switch {
	case s.within <= 0:
		return fmt.Errorf("--within %v: must be above 0", s.within)
	case s.maxRuns < 0:
		return fmt.Errorf("--runs %d: must not be negative", s.maxRuns)
	}
	if err := checkUntilAndJobs(s.until, s.jobs); err != nil {
		return err
	}
	if s.Space, err = matrix.ReadSpace(file); err != nil {
		return err
	}
	var names []string
	for _, a := range s.Areas {
		names = append(names, a.Name)
	}
	for _, name := range s.areaNames {
		if !slices.Contains(names, name) {
			return fmt.Errorf("--area: %w", flags.Suggest("area", name, names))
		}
	}
	s.Areas = slices.DeleteFunc(s.Areas, func(a matrix.Area) bool { return len(s.areaNames) > 0 && !slices.Contains(s.areaNames, a.Name) })
	if _, err := os.Stat(file); err != nil { // a built-in example has no directory
		file = filepath.Base(file)
	}
	s.statePath = cmp.Or(s.statePath, strings.TrimSuffix(file, filepath.Ext(file))+".state.yaml")
	if s.saved, err = s.readState(); err == nil {
		s.state, err = hunt.Parse(s.saved)
	}
	if err != nil {
		return fmt.Errorf("--state %s: %w", s.statePath, err)
	}
	return nil
}

// readState returns the content of the state file, or nil if it does not exist.
func (s *searcher) readState() ([]byte, error) {
	text, err := flags.ReadFile(s.statePath, maxStateBytes)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	return text, err
}

// saveState writes the state file. It fails if another process has changed the file.
func (s *searcher) saveState() error {
	if there, err := s.readState(); err != nil || !bytes.Equal(there, s.saved) {
		return fmt.Errorf("--state %s: has changed meanwhile; each search needs a file of its own", s.statePath)
	}
	if _, err := os.Stat(filepath.Dir(s.statePath)); err != nil {
		return fmt.Errorf("--state %s: its directory does not exist", s.statePath)
	}
	s.saved = s.state.Text()
	return results.WriteFile(s.statePath, s.saved)
}

// prepareAreas checks that every fault fits some run of its area, and that this machine can make that run. It also
// builds the stores.
func (s *searcher) prepareAreas(file string) error {
	done := map[string]bool{}
	for _, a := range s.Areas {
		plans, err := hunt.Samples(a)
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		for _, p := range plans {
			needs := fmt.Sprint(a.Name, p.Args.System, p.Requires())
			if a.Simulated {
				err = checkSimulable(p)
			} else if !done[needs] {
				done[needs], err = true, launch.ReadyForJobs(p, false, s.jobs)
			}
			if err != nil {
				return fmt.Errorf("area %s: %w", a.Name, err)
			}
		}
	}
	return nil
}

func checkSimulable(p *plan.Plan) error {
	s, err := sim.New(p)
	if err == nil {
		s.Close()
	}
	return err
}

// hangTimeout is how long a run may outlast its load before it is killed.
const hangTimeout = 15 * time.Minute

// yieldRuns yields runs until the time or the runs are used up.
func (s *searcher) yieldRuns(ctx context.Context, yield func(hunt.Try, series.Plan) bool) error {
	ctx, cancel := context.WithTimeout(ctx, s.within)
	defer cancel()
	for n := 0; s.maxRuns == 0 || n < s.maxRuns; n++ {
		s.waitWhilePaused(ctx)
		if ctx.Err() != nil {
			return nil
		}
		t, err := s.state.Next(s.Areas)
		if err != nil {
			return err
		}
		p, _ := t.Plan() // Next returns only tries whose plan is valid
		start := func(ctx context.Context, dir string) series.Exit {
			return series.Process{Args: append(t.Arguments(), "--result-location="+dir), Limit: p.Options.Duration + hangTimeout}.Run(ctx)
		}
		if !yield(t, series.Plan{Name: fmt.Sprintf("%s-%d", t.Area, t.Number), Args: t.Arguments(), Start: start}) {
			return nil
		}
	}
	return nil
}

// waitWhilePaused returns when the command of --pause-while fails, or ctx ends.
func (s *searcher) waitWhilePaused(ctx context.Context) {
	announced := false
	for s.pause != "" && exec.CommandContext(ctx, "/bin/sh", "-c", s.pause).Run() == nil {
		if !announced {
			announced = true
			fmt.Fprintln(os.Stderr, "paused, as the command of --pause-while succeeds")
		}
		select {
		case <-ctx.Done():
		case <-time.After(2 * time.Second):
		}
	}
}

// recordRun counts a run and prints a line about it. It removes the run's directory, unless the run left no summary or
// is among the first of an unexplained failure.
func (s *searcher) recordRun(t hunt.Try, r series.Run, err error) error {
	o := hunt.Outcome{Summary: r.Summary, Command: "reckon " + results.ShellJoin(r.Args...), Began: r.Began, Took: r.Took}
	var none *series.Error
	switch {
	case errors.Is(err, series.ErrInterrupted):
		return cli.HarnessError(discard(r.Dir))
	case errors.As(err, &none) && s.broken < maxBrokenRuns:
		s.broken++
		o.Summary = results.Summary{Verdict: results.StatusInconclusive, Reason: none.Error()}
	case err != nil:
		return err
	default:
		s.broken = 0
		if o.Traits, err = readTraits(r.Dir); err != nil { // the run counts all the same
			fmt.Fprintf(os.Stderr, "%s: what it showed cannot be read: %v\n", r.Name, err)
		}
	}
	fresh, failure := s.state.Add(t, o, s.Known)
	s.runs++
	suspect := failure != nil && failure.Explained(s.Known) == ""
	line := o.Summary.Verdict.Label()
	switch {
	case failure != nil && !suspect:
		line += ", as is known: " + failure.Explained(s.Known)
	case o.Summary.Verdict == results.StatusInconclusive && len(o.Summary.Inconclusive) > 0:
		line += ": " + o.Summary.Inconclusive[0] + "."
	case o.Summary.Verdict != results.StatusValid:
		line += ": " + o.Summary.Reason
	}
	cli.Line(os.Stderr, r.Name+": ", line)
	printFirstSeen("in this run", fresh)
	if failure != nil || o.Summary.Verdict == results.StatusValid {
		s.conclusive++
	}
	if suspect {
		s.found++
	}
	var discardErr error
	if suspect && (failure.Times <= hunt.KeptRuns || s.found == 1) {
		fmt.Printf("%s\n  %s\n  %s\n", history.Printable(o.Summary.Reason), r.Dir, o.Command)
	} else if none == nil { // a run without a summary is kept, as it may show a bug in reckon
		discardErr = discard(r.Dir)
	}
	if err = cmp.Or(s.saveState(), discardErr); err == nil && suspect && s.until != "" {
		return series.ErrEnough
	}
	return cli.HarnessError(err)
}

// printFirstSeen prints an example of the traits that a run was the first to show, and how many more there are.
func printFirstSeen(where string, traits []string) {
	if len(traits) == 0 {
		return
	}
	text := fmt.Sprintf(`first seen %s: "%s"`, where, traits[0])
	if len(traits) > 1 {
		text += fmt.Sprintf(" and %d more", len(traits)-1)
	}
	cli.Line(os.Stderr, "  ", text)
}

// conclude prints the totals of this and all earlier calls, and returns this call's exit status.
func (s *searcher) conclude() error {
	fmt.Printf("This call: %d of %s with a result, %d invalid without an explanation.\n%s\n\n",
		s.conclusive, human.CountOf(s.runs, "run"), s.found, s.state.Hours())
	w := cli.Table(os.Stdout)
	for _, row := range s.state.ByArea(s.Areas) {
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	_ = w.Flush() // as the lines before it
	fmt.Printf("\nA bug that shows in a larger share of the runs than is left open would probably (95 %%) have been "+
		"found.\n%s has the rest.\n", history.Printable(s.statePath))
	switch {
	case s.found > 0:
		fmt.Println("reckon shrink DIR reduces a run to the least that still fails")
		return cli.ExitStatus(results.StatusInvalid.Exit())
	case s.conclusive == 0:
		return cli.ExitStatus(results.StatusUnknown.Exit())
	}
	return nil
}

// markdownTable returns the rows, of which the first has the headings, as a table. It escapes all cells except the
// explanations of known failures, which a search's file gives in Markdown.
func markdownTable(rows [][]string, known []matrix.Known) *human.MarkdownTable {
	table := human.NewMarkdownTable(human.MarkdownTexts(rows[0]...)...)
	for _, row := range rows[1:] {
		cells := human.MarkdownTexts(row...)
		for i, text := range row {
			if slices.ContainsFunc(known, func(k matrix.Known) bool { return k.Is == text }) {
				cells[i] = history.Printable(strings.TrimSpace(text))
			}
		}
		table.AddRow(cells...)
	}
	return table
}

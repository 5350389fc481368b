// Package judge turns the record of a run into its verdict: it runs the checks that the plan names,
// works out the summary, and draws the report.
//
//	summary, err := judge.Conclude(dir)
//
// The work is done in a child process, which reads the record once and has limited time and memory. A program that
// judges runs must call reexec.Register(judge.Role, judge.Main), and must register the plan's system, topology,
// workloads and faults. If the child ends early, the calling process summarises and draws the run, with the verdicts
// that the child reached. If the record does not fit in memory, Stream judges it.
//
// The package needs only the run's directory. Package check has the checks, and package summary the numbers.
package judge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/internal/result/rundir"
	"github.com/reckon-bench/reckon/internal/result/runlog"
	"github.com/reckon-bench/reckon/internal/result/scorecard"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/measure"
	"github.com/reckon-bench/reckon/results/premise"
	"github.com/reckon-bench/reckon/results/report"
	"github.com/reckon-bench/reckon/results/summary"
)

// ErrNotWritten is wrapped by errors that come with a summary: the run was judged, and its directory
// cannot be written.
var ErrNotWritten = errors.New("the summary and the report were not written")

// A Hold checks a run's summary against its thresholds and returns a result for each.
type Hold func(results.Summary) []check.Result

// Conclude checks, summarises and draws a recorded run, and returns the summary that it wrote. If the plan or the
// record cannot be read, it returns no summary, and an error that does not wrap ErrNotWritten. A failed or undecided
// check is not an error.
//
// A run that has lost a part of its record keeps its files. Conclude returns its stored summary, judged by hold.
func Conclude(dir *results.Dir, hold ...Hold) (results.Summary, error) {
	if s, err := judgePruned(dir, hold); err != nil {
		return s, err
	}
	if !fitsInMemory(dir) {
		return Stream(dir, hold...)
	}
	if isSmallDraft(dir) {
		return concludeHere(dir, hold)
	}
	output := runChecker(dir, hold)
	if output.outOfMemory {
		return Stream(dir, hold...)
	}
	if !output.last.Drawn {
		r, err := readRecord(dir)
		if err != nil {
			return results.Summary{}, err
		}
		return r.conclude(r.withRecordChecks(output.verdicts(r.plan)), hold)
	}
	if output.last.NotWritten != "" {
		return *output.summary, fmt.Errorf("%w: %s", ErrNotWritten, output.last.NotWritten)
	}
	return *output.summary, nil
}

// judgePruned applies the thresholds to the stored summary of a pruned run, and returns it with an error that wraps
// rundir.ErrPruned. For any other run it returns no error.
func judgePruned(dir *results.Dir, hold []Hold) (results.Summary, error) {
	short := rundir.CheckRecord(dir)
	if short == nil {
		return results.Summary{}, nil
	}
	s, err := dir.ReadSummary()
	applyThresholds(&s, hold)
	return s, cmp.Or(err, fmt.Errorf("%w: %w", ErrNotWritten, short))
}

// concludeHere is Conclude without a child process.
func concludeHere(dir *results.Dir, hold []Hold) (results.Summary, error) {
	r, err := readRecord(dir)
	if err != nil {
		return results.Summary{}, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), checkTimeout(dir))
	defer cancel()
	checks := slices.Collect(planResults(ctx, r.plan, r.history))
	return r.conclude(r.withRecordChecks(checks), hold)
}

// Of summarises a history that is in memory, with verdicts that are known already. It applies the same validity
// checks as Conclude.
func Of(p *plan.Plan, file results.PlanFile, h *reckon.History, checks []check.Result) results.Summary {
	in := summary.InfoOfPlan(p, file, nil)
	in.Premises = premise.Violated(p, h)
	return summary.Of(h, in, checks)
}

// Redraw summarises and draws a recorded run again, with verdicts that are known already.
func Redraw(dir *results.Dir, checks []check.Result, hold ...Hold) error {
	if _, err := judgePruned(dir, nil); err != nil {
		return err
	}
	read := readRecord
	if !fitsInMemory(dir) {
		read = skim
	}
	r, err := read(dir)
	if err != nil {
		return err
	}
	_, err = r.conclude(r.withKeptWrites(checks), hold)
	return err
}

// withKeptWrites adds the counts of kept writes to results that an earlier release recorded without them.
func (r *record) withKeptWrites(checks []check.Result) []check.Result {
	if len(r.plan.OptionalChecks()) > 0 { // an optional check counts nothing
		return checks
	}
	checks = slices.Clone(checks)
	for i := range checks {
		c := &checks[i]
		lacksCounts := c.Name == "revisions" && c.Verdict == check.Valid && c.Kept == nil
		if lacksCounts && r.lines == nil {
			c.Kept = check.KeptBy(r.history)
		}
	}
	return checks
}

// conclude summarises and draws the record, given the verdicts.
func (r *record) conclude(checks []check.Result, hold []Hold) (results.Summary, error) {
	s, info := r.summarise(checks)
	applyThresholds(&s, hold)
	if err := r.draw(s, info); err != nil {
		return s, fmt.Errorf("%w: %w", ErrNotWritten, err)
	}
	return s, nil
}

// planMismatchNotes returns a note if this version of reckon would plan the run differently, apart from bounds. The
// validity checks cannot compare such a plan with the record.
func planMismatchNotes(file results.PlanFile) (notes []string) {
	parts := slices.DeleteFunc(slices.Clone(file.Others), func(part string) bool { return part == "bounds" })
	if len(parts) == 0 {
		return nil
	}
	differing := strings.Replace(strings.Join(parts, " and "), "strikes", "faults", 1)
	return []string{fmt.Sprintf("judged by the plan of %s, which recorded the run: "+
		"this version would plan other %s, so the validity checks were left out", file.Versions["reckon"], differing)}
}

// A record is a recorded run in memory.
type record struct {
	dir     *results.Dir
	plan    *plan.Plan
	file    results.PlanFile
	history *reckon.History
	notes   []string
	lines   map[string]int // line counts by file; nil if the history holds the whole record
}

// readRecord reads the plan and the whole record into memory.
func readRecord(dir *results.Dir) (r record, err error) {
	r.dir = dir
	if r.plan, r.file, err = dir.Plan(); err == nil {
		r.history, r.notes, err = dir.Packed()
	}
	return r, err
}

// withRecordChecks adds the checks that follow from the record, and not from the plan. A simulated run gets the verdict
// of the simulator, which checked invariants at every step.
func (r *record) withRecordChecks(checks []check.Result) []check.Result {
	if r.file.Backend != results.Simulated {
		return append(checks, r.answerChecks()...)
	}
	return append(checks, check.Invariants(r.history))
}

// summarise returns the summary of the record, given the verdicts, and the other information that the report needs.
func (r *record) summarise(checks []check.Result) (results.Summary, summary.Info) {
	replanned := planMismatchNotes(r.file)
	in := summary.InfoOf(r.dir, r.plan, r.file, slices.Concat(r.notes, ignoredConfigNotes(r.dir, r.plan), replanned))
	in.Lines = r.lines
	switch {
	case replanned != nil:
	case r.lines == nil:
		in.Premises = premise.Violated(r.plan, r.history)
	default:
		in.Premises = premise.ViolatedByEvents(r.plan, r.history.Events)
	}
	r.history, in = summary.Session(r.history, in)
	s := summary.Of(r.history, in, checks)
	s.RecordLines = rundir.CountLines(r.dir)
	s.Notes = slices.Insert(s.Notes, 0, knownBugNotes(r.plan, s)...)
	logs := runlog.Open(r.dir, r.history.Events, in.UserData)
	gap, _ := scorecard.FailoverGap(s)
	s.Elections = logs.Failovers(s, gap)
	stored, err := r.dir.ReadSummary()
	if err == nil && keepsElections(stored, s) {
		s.Elections = stored.Elections
	}
	if err == nil && r.lines != nil {
		keepStoreFindings(&s, stored)
	}
	return s, in
}

// keepStoreFindings adds the stored findings about the store to the summary of a streamed record. Most of them need
// the operations in memory, so streaming cannot refute them.
func keepStoreFindings(s *results.Summary, stored results.Summary) {
	for _, finding := range stored.StoreFindings {
		if !slices.Contains(s.StoreFindings, finding) {
			s.StoreFindings = append(s.StoreFindings, finding)
			s.Harness = append(s.Harness, finding)
		}
	}
	if s.Verdict == results.StatusValid && len(s.StoreFindings) > 0 {
		s.Verdict, s.Reason = stored.Verdict, stored.Reason
	}
}

// keepsElections reports whether the stored elections are as good as the new ones. They come from the nodes' logs,
// which no verdict needs, and which may have been deleted or truncated since.
func keepsElections(stored, s results.Summary) bool {
	hasAll := stored.Definitions == s.Definitions && len(stored.Elections) >= len(s.Elections)
	return stored.Unavailability.LongestGap == s.Unavailability.LongestGap && (hasAll || len(s.Elections) == 0)
}

// draw writes the summary and the report.
func (r *record) draw(s results.Summary, in summary.Info) error {
	if err := r.dir.WriteSummary(s); err != nil {
		return err
	}
	if scorecard.PlaceholderSuffices(r.dir, r.file, s) {
		return scorecard.WritePlaceholder(r.dir, s)
	}
	return report.Render(r.dir, r.history, s, in)
}

// applyThresholds finishes a summary: it judges the thresholds, and updates the warnings, the verdict and the headline.
// Every summary that is written or returned passes through it. It returns what the holds reported.
func applyThresholds(s *results.Summary, hold []Hold) (held []check.Result) {
	for _, h := range hold {
		held = append(held, h(*s)...)
		measure.Record(s, slices.Clone(held))
	}
	excuseStarved(s)
	s.Answer = summary.Sentences(*s)
	return held
}

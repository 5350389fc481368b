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

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/show/report"
	"github.com/reckon-bench/reckon/results/show/scorecard"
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
// The holds replace the run's stored thresholds. Without a hold, those are judged again. To try other thresholds and
// write nothing, pass dir.WithDraft(results.Discard).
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
	switch {
	case output.outOfMemory:
		return Stream(dir, hold...)
	case output.last.NotWritten != "":
		return *output.last.Final, fmt.Errorf("%w: %s", ErrNotWritten, output.last.NotWritten)
	case output.last.Final != nil:
		return *output.last.Final, nil
	}
	r, err := readRecord(dir)
	if err != nil {
		return results.Summary{}, err
	}
	// Unless the checks ran out of time, the machine has failed. That is no result, and must replace none.
	if !output.timedOut && (len(output.checks) == 0 || dir.Has(results.SummaryFile)) {
		return results.Summary{}, fmt.Errorf("run the checks: %s", output.why)
	}
	return r.conclude(r.withRecordChecks(output.verdicts(&r)), joinHolds(hold))
}

// judgePruned applies the thresholds to the stored summary of a pruned run, and returns it with an error that wraps
// results.ErrPruned. For any other run it returns no error.
func judgePruned(dir *results.Dir, hold []Hold) (results.Summary, error) {
	short := results.CheckRecord(dir)
	if short == nil {
		return results.Summary{}, nil
	}
	s, err := dir.ReadSummary()
	s, _ = summary.OfRecord(&summary.Record{Dir: dir, Stored: s}, nil, joinHolds(hold))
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
	checks := slices.Collect(r.results(ctx))
	return r.conclude(r.withRecordChecks(checks), joinHolds(hold))
}

// Of summarises a history that is in memory, with verdicts that are known already. It applies the same validity
// checks as Conclude.
func Of(p *plan.Plan, file results.PlanFile, h *reckon.History, checks []check.Result) results.Summary {
	s, _ := summary.OfRecord(&summary.Record{Plan: p, File: file, History: h}, checks, nil)
	return s
}

// Redraw summarises and draws a recorded run again, with verdicts that are known already. hold is as for Conclude.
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
	_, err = r.conclude(r.withKeptWrites(checks), joinHolds(hold))
	return err
}

// withKeptWrites adds the counts of kept writes to results that an earlier release recorded without them.
func (r *record) withKeptWrites(checks []check.Result) []check.Result {
	if len(r.Plan.OptionalChecks()) > 0 { // an optional check counts nothing
		return checks
	}
	checks = slices.Clone(checks)
	for i := range checks {
		c := &checks[i]
		lacksCounts := c.Name == "revisions" && c.Verdict == check.Valid && c.Kept == nil
		if lacksCounts && r.Streamed == nil {
			c.Kept = check.KeptBy(r.History)
		}
	}
	return checks
}

// A record is a recorded run that has a directory.
type record struct{ summary.Record }

// readRecord reads the plan and the whole record into memory.
func readRecord(dir *results.Dir) (record, error) {
	r, err := summary.ReadRecord(dir)
	return record{r}, err
}

// withRecordChecks adds the checks that follow from the record, and not from the plan. A simulated run gets the verdict
// of the simulator, which checked invariants at every step.
func (r *record) withRecordChecks(checks []check.Result) []check.Result {
	if r.File.Backend != results.Simulated {
		return append(checks, r.answerChecks()...)
	}
	return append(checks, check.Invariants(r.History))
}

// summarise returns the summary of the record, given the verdicts, and the other information that the report needs.
func (r *record) summarise(checks []check.Result, hold summary.Hold) (results.Summary, summary.Info) {
	r.Notes = append(r.Notes, ignoredConfigNotes(r.Dir, r.Plan)...)
	s, info := summary.OfRecord(&r.Record, checks, hold)
	s.Notes = slices.Insert(s.Notes, 0, knownBugNotes(r.Plan, s)...)
	return s, info
}

// conclude summarises and draws the record, given the verdicts.
func (r *record) conclude(checks []check.Result, hold summary.Hold) (results.Summary, error) {
	s, info := r.summarise(checks, hold)
	if err := r.draw(s, info); err != nil {
		return s, fmt.Errorf("%w: %w", ErrNotWritten, err)
	}
	return s, nil
}

// draw writes the summary and the report.
func (r *record) draw(s results.Summary, in summary.Info) error {
	if r.Dir.Draft() == results.Discard {
		return nil
	}
	if err := r.Dir.KeepThresholds(s.Thresholds); err != nil {
		return err
	}
	if err := r.Dir.WriteSummary(s); err != nil {
		return err
	}
	if scorecard.PlaceholderSuffices(r.Dir, r.File, s) {
		return scorecard.WritePlaceholder(r.Dir, s)
	}
	return report.Render(r.Dir, r.History, s, in)
}

// joinHolds returns one hold that has the results of all, or nil if there is none.
func joinHolds(all []Hold) summary.Hold {
	if len(all) == 0 {
		return nil
	}
	return func(s results.Summary) (held []check.Result) {
		for _, hold := range all {
			held = append(held, hold(s)...)
			s.Thresholds = held // the next hold sees them
		}
		return held
	}
}

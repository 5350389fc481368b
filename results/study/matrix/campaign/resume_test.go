package campaign

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A run that ended while nobody was left to note it is taken in; one that is half written is put
// aside.
func TestResumeAdopts(t *testing.T) {
	f, cells := parsed(t, small)
	d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
	require.NoError(t, err)
	whole := d.Index.Cells[2]
	half := d.Index.Cells[3]
	other := d.Index.Cells[4]
	record(t, d, whole, invented(whole))
	record(t, d, half, invented(half))
	require.NoError(t, os.Remove(d.Path(index.CellsDir, half.Name, "summary.json")))
	s := invented(other)
	s.Seed++
	record(t, d, other, s) // a run, but not of this cell
	opened, err := Open(d.Path())
	require.NoError(t, err)
	if want := half.Name + ": its run is incomplete and was ignored"; !slices.Contains(opened.Index.Notes, want) {
		t.Errorf("notes %q", opened.Index.Notes)
	}
	again, err := Resume(d.Path())
	require.NoError(t, err)
	for _, c := range again.Index.Cells {
		if (c.State == index.Finished) != (c.Name == whole.Name) {
			t.Errorf("%s is %s", c.Name, c.State)
		}
	}
	for _, c := range []*index.Cell{half, other} {
		if _, err := os.Stat(again.Path(index.AsideDir, c.Name, "1", "plan.json")); err != nil {
			t.Errorf("%s was not kept: %v", c.Name, err)
		}
	}
}

// The numbers of finished cells are those of their runs, not what an earlier version of reckon made of them.
func TestResumeReadsFinishedRuns(t *testing.T) {
	d := finished(t, filepath.Join(t.TempDir(), "m"), small, matrix.Shard{})
	c := d.Index.Cells[0]
	want := *c.Outcome.Metrics.Unavailability
	c.Outcome.Metrics.Unavailability = new(1.0)
	c.Outcome.Metrics.Censored = true
	c.Outcome.Took = 7
	c.Outcome.Attempts = []index.Attempt{{Verdict: results.StatusInconclusive}}
	require.NoError(t, d.writeIndex())
	again, err := Resume(d.Path())
	require.NoError(t, err)
	o := again.Index.Cells[0].Outcome
	assert.Equal(t, want, *o.Metrics.Unavailability, "want an outage of %v ms", want)
	assert.False(t, o.Metrics.Censored, "want an outage of %v ms", want)
	assert.Equal(t, 7.0, o.Took, "want an outage of %v ms", want)
	assert.Len(t, o.Attempts, 1, "want an outage of %v ms", want)
}

// A matrix that is interrupted cuts its runs short: they are run again on resuming, but for those
// that broke a promise before.
func TestInterruptedRuns(t *testing.T) {
	const valid, invalid, unknown = results.StatusValid, results.StatusInvalid, results.StatusUnknown
	for _, tc := range []struct {
		name        string
		verdict     results.Status
		interrupted bool
		report      bool
		mustFail    bool
		want        index.State
	}{
		{"interrupted", unknown, true, true, false, index.Interrupted},
		{"interrupted before its report", invalid, true, false, false, index.Finished},
		{"not drawn any more", valid, false, false, false, index.Interrupted},
		{"just ended", valid, false, true, false, index.Finished},
		{"invalid before", invalid, true, true, false, index.Finished},
		{"broke one as it was to", invalid, true, true, true, index.Interrupted},
	} {
		f, cells := parsed(t, small)
		d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
		require.NoError(t, err)
		ctx, cancel := context.WithCancel(t.Context())
		var c *index.Cell
		require.NoError(t, d.Run(ctx, Options{Jobs: 1, Start: func(_ context.Context, next *index.Cell, _, _ string) Exit {
			c = next
			c.MustFail = tc.mustFail
			s := invented(c)
			s.Verdict = tc.verdict
			s.Interrupted = tc.interrupted
			if tc.report {
				record(t, d, c, s)
			} else {
				recordWithoutReport(t, d, c, s)
			}
			cancel()
			return Exit{}
		}}))
		if c.State != tc.want {
			t.Errorf("%s: %s", tc.name, c.State)
		}
		c.State = index.Waiting
		c.Outcome = nil // as where nobody was left to note it
		if _, ok := d.adopt(c); ok != (tc.want == index.Finished) {
			t.Errorf("%s: taken in on resuming: %t", tc.name, ok)
		}
	}
}

// What a system's argument named exactly when a matrix was begun is what every run is of, and what a
// run must be of to be taken in.
func TestExactSystem(t *testing.T) {
	f, cells := parsed(t, "{system: etcd@v3.5, topology: simple, workload: uniform, fault: none, repeats: 3}")
	for _, c := range cells {
		require.NoError(t, c.Pin("etcd@v3.5.2"))
	}
	d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
	require.NoError(t, err)
	for i, system := range []string{"etcd@v3.5.2", "etcd@v3.5.3"} {
		s := invented(d.Index.Cells[i])
		s.Args = append([]string{system}, s.Args[1:]...)
		record(t, d, d.Index.Cells[i], s)
	}
	again, err := Resume(d.Path())
	require.NoError(t, err)
	for i, want := range []index.State{index.Finished, index.Waiting, index.Waiting} {
		c := again.Index.Cells[i]
		assert.Equal(t, want, c.State, "c.Name %s, c.System %s", c.Name, c.System)
		assert.Equal(t, "etcd@v3.5", c.Args.System, "c.Name %s, c.System %s", c.Name, c.System)
		assert.Equal(t, "etcd@v3.5.2", c.Arguments()[0], "c.Name %s, c.System %s", c.Name, c.System)
		assert.Equal(t, "etcd@v3.5.2", c.Plan().Args.System, "c.Name %s, c.System %s", c.Name, c.System)
	}
	joined, err := Merge(filepath.Join(t.TempDir(), "joined"), []string{d.Path()})
	require.NoError(t, err)
	if c := joined.Index.Cells[2]; c.System != "etcd@v3.5.2" {
		t.Errorf("joined, the cell that is left is of %q", c.System)
	}
}

// What a matrix does not fit together with is refused.
func TestOpenRefuses(t *testing.T) {
	d := finished(t, filepath.Join(t.TempDir(), "m"), small, matrix.Shard{})
	d.Index.Cells[1].Seed++
	require.NoError(t, d.writeIndex())
	_, err := Resume(d.Path())
	assert.ErrorContains(t, err, "does not match its matrix.yaml", "a changed seed gave %v", err)
	require.NoError(t, os.WriteFile(d.Path(index.MatrixFile), []byte(small+"# changed\n"), 0o666))
	_, err = Open(d.Path())
	assert.ErrorContains(t, err, "was changed since it was begun", "a changed file gave %v", err)
}

// An index is read from wherever a CI service kept it: cells that are nothing, or have nothing, are
// refused by their place.
func TestOpenRefusesEmptyCells(t *testing.T) {
	for _, cells := range []string{"[null]", "[{}]", `[{"state": "finished"}, null]`} {
		d := finished(t, filepath.Join(t.TempDir(), "m"), small, matrix.Shard{})
		text := fmt.Sprintf(`{"version": %d, "sha256": %q, "shard": "1/1", "cells": %s}`, index.Version, d.Index.Sum, cells)
		require.NoError(t, os.WriteFile(d.Path(index.IndexFile), []byte(text), 0o666))
		for what, open := range map[string]func() error{
			"open":   func() error { _, err := Open(d.Path()); return err },
			"resume": func() error { _, err := Resume(d.Path()); return err },
			"merge":  func() error { _, err := Merge(filepath.Join(t.TempDir(), "joined"), []string{d.Path()}); return err },
		} {
			err := open()
			assert.ErrorContains(t, err, "cell 1 is empty", "%s of cells %s", what, cells)
		}
	}
}

// interrupted returns a matrix that was interrupted when its first run had not begun to record, and
// its second had.
func interrupted(t *testing.T) *Dir {
	t.Helper()
	f, cells := parsed(t, small)
	d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	var both sync.WaitGroup
	both.Add(2)
	require.NoError(t, d.Run(ctx, Options{Jobs: 2, Start: func(_ context.Context, c *index.Cell, _, _ string) Exit {
		both.Done()
		both.Wait()
		if c.Order == 2 {
			record(t, d, c, results.Summary{Definitions: results.DefinitionsVersion, Verdict: results.StatusUnknown, Interrupted: true})
		}
		cancel()
		return Exit{}
	}}))
	for i, want := range []index.State{index.Waiting, index.Interrupted} {
		if c := d.Index.InOrder()[i]; c.State != want {
			t.Errorf("%s is %s", c.Name, c.State)
		}
	}
	return d
}

// A cell whose verdict was inconclusive is run again by a later session that allows more attempts, and a
// session of limited time leaves cells to the next.
func TestLaterSessionRetriesInconclusiveRuns(t *testing.T) {
	d, _ := run(t, small, Options{Jobs: 1}, func(c *index.Cell, _ int) *results.Summary {
		out := ran(results.StatusValid, 100, new(1.0))
		if c.Number <= 2 {
			out = ran(results.StatusInconclusive, 100, new(1.0))
		}
		return &out
	})
	for session, want := range []int{1, 0} { // cells with an inconclusive verdict that are left
		again, err := Resume(d.Path())
		require.NoError(t, err)
		s := &starter{t: t, dir: again, comes: func(c *index.Cell, _ int) *results.Summary { s := invented(c); return &s }, tried: map[string]int{}}
		require.NoError(t, again.Run(t.Context(), Options{Jobs: 1, RetryInconclusive: 1, Within: time.Nanosecond, Start: s.start}))
		assert.Len(t, s.tried, 1, "%d; want one run and %d left", session+1, want)
		assert.Equal(t, want, again.Index.Unfinished, "%d; want one run and %d left", session+1, want)
	}
	last, err := Open(d.Path())
	require.NoError(t, err)
	for _, c := range last.Index.Cells[:2] {
		if o := c.Outcome; o.Verdict == results.StatusInconclusive || len(o.Attempts) != 1 {
			t.Errorf("%s: %s after %d earlier attempts", c.Name, o.Verdict, len(o.Attempts))
		}
	}
}

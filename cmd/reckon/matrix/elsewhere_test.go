package matrix

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
)

// What a killed attempt at a cell left in --work-dir is gone when the next begins.
func TestKilledCellLeavesNothing(t *testing.T) {
	t.Parallel()
	work := t.TempDir()
	home := filepath.Join(t.TempDir(), "cells", "a")
	for range 2 {
		e, err := newScratchRun(work, "a", home)
		require.NoError(t, err)
		if _, err := os.Stat(e.run); err == nil {
			t.Errorf("%s is there already", e.run)
		}
		require.NoError(t, os.MkdirAll(e.run, 0o777)) // and then it is killed
	}
	other, err := newScratchRun(work, "b", home+"b")
	if assert.NoError(t, err, "another cell") {
		assert.NoError(t, other.moveTo(home+"b", nil), "another cell")
	}
	left, err := os.ReadDir(work)
	assert.NoError(t, err, "--work-dir has %v, %v", left, err)
	assert.Len(t, left, 1, "--work-dir has %v, %v", left, err)
}

// A run that cannot be copied, as where the disk is full, is the only record there is.
func TestRunThatCannotBeCopiedIsKept(t *testing.T) {
	t.Parallel()
	work := t.TempDir()
	full := filepath.Join(t.TempDir(), "full")
	require.NoError(t, os.WriteFile(full, nil, 0o666))
	home := filepath.Join(full, "a")
	e, err := newScratchRun(work, "a", home)
	require.NoError(t, err)
	files := []string{results.PlanName, results.SummaryFile, filepath.Join(results.ScratchDir, "n1", "wal")}
	for _, name := range files {
		path := filepath.Join(e.run, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o777))
		require.NoError(t, os.WriteFile(path, []byte(name), 0o666))
	}
	err = e.moveTo(home, func(error) {})
	if err == nil {
		t.Fatal("copied into a file")
	}
	_, kept, _ := strings.Cut(err.Error(), "the whole run is in ")
	_, err = newScratchRun(work, "a", home)
	require.NoError(t, err) // the next attempt
	for _, name := range files {
		b, err := os.ReadFile(filepath.Join(kept, name))
		assert.NoError(t, err, name)
		assert.Equal(t, name, string(b), name)
	}
}

// The data of members is there only where it was asked for, or may show a fault of the store.
func TestDataThatCannotBeCopiedIsKept(t *testing.T) {
	t.Parallel()
	home := filepath.Join(t.TempDir(), "a")
	e, err := newScratchRun(t.TempDir(), "a", home)
	require.NoError(t, err)
	wal := filepath.Join(results.ScratchDir, "wal")
	err = errors.Join(
		os.MkdirAll(filepath.Join(e.run, results.ScratchDir), 0o777),
		os.WriteFile(filepath.Join(e.run, results.SummaryFile), nil, 0o666),
		os.WriteFile(filepath.Join(e.run, wal), []byte("ours"), 0o666),
		os.MkdirAll(filepath.Join(home, wal), 0o777), // in the way
	)
	require.NoError(t, err)
	kept := ""
	err = e.moveTo(home, func(err error) { _, kept, _ = strings.Cut(err.Error(), "the whole run is in ") })
	_, missing := os.Stat(filepath.Join(home, results.SummaryFile))
	assert.NoError(t, err, "the run is not complete")
	assert.NoError(t, missing, "the run is not complete")
	if b, err := os.ReadFile(filepath.Join(kept, wal)); string(b) != "ours" {
		t.Errorf("the data: %q, %v", b, err)
	}
}

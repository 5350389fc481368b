package launch

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/series"
)

// claimBriefly claims the directory, and unlocks it again.
func claimBriefly(location string, command []string) error {
	unlock, err := Claim(location, command, matrix.Shard{})
	if err == nil {
		unlock()
	}
	return err
}

// A directory is gone on with by the command that began it, and by no other.
func TestClaim(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "runs")
	for range 2 {
		require.NoError(t, claimBriefly(dir, []string{"etcd", "simple"}))
	}
	err := claimBriefly(dir, []string{"etcd", "wan"})
	assert.ErrorContains(t, err, "or repeat that plan: reckon etcd simple")
	require.NoError(t, os.Remove(filepath.Join(dir, commandFile)))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "notes"), nil, 0o666))
	if err := claimBriefly(dir, []string{"etcd", "simple"}); err == nil {
		t.Error("a directory with other files is taken")
	}
}

func TestANewerReckonAloneSetsNoInvalidRunAside(t *testing.T) {
	for name, tc := range map[string]struct {
		verdict   results.Status
		inputs    map[string]string
		isRefused bool
	}{
		"a valid run":                    {results.StatusValid, nil, false},
		"an invalid run":                 {results.StatusInvalid, nil, true},
		"an invalid run of another file": {results.StatusInvalid, map[string]string{"series.go": "a former sum"}, false},
	} {
		location := filepath.Join(t.TempDir(), "runs")
		require.NoError(t, claimBriefly(location, []string{"etcd"}))
		run, err := results.Create(filepath.Join(location, "seed-1"))
		require.NoError(t, err)
		file := results.PlanFile{Versions: map[string]string{"system": results.Simulated, plan.SimVersionKey: "7"}}
		file.Origin.Inputs = tc.inputs
		err = errors.Join(run.WritePlan(file), run.WriteSummary(results.Summary{Verdict: tc.verdict}), run.Close())
		require.NoError(t, err)
		if err := claimBriefly(location, []string{"etcd"}); (err != nil) != tc.isRefused {
			t.Errorf("%s: got %v, want a refusal: %t", name, err, tc.isRefused)
		}
		if got := run.Has(results.SummaryFile); got != tc.isRefused {
			t.Errorf("%s: the run stayed: got %t, want %t", name, got, tc.isRefused)
		}
	}
}

func TestTheOfferedCommandIsQuoted(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "runs")
	command := []string{"etcd", "--faults=leader at=1s; pause"}
	require.NoError(t, claimBriefly(dir, command))
	const want = "reckon etcd --faults='leader at=1s; pause'"
	err := claimBriefly(dir, command[:1])
	if assert.Error(t, err) {
		assert.True(t, strings.HasSuffix(err.Error(), want), "got %v, want %s", err, want)
	}
	unquoted := []byte("reckon etcd --faults=leader at=1s; pause\n") // as earlier releases wrote it
	require.NoError(t, os.WriteFile(filepath.Join(dir, commandFile), unquoted, 0o666))
	if err := claimBriefly(dir, command); err != nil {
		t.Errorf("the series of an earlier release does not go on: %v", err)
	}
}

// What root makes for a series belongs to the owner of the directory that it is made in, the directories above it too.
func TestSeriesBelongsToTheOwner(t *testing.T) {
	home := testenv.ForeignHome(t)
	for _, name := range []string{"claimed", "unclaimed"} {
		location := filepath.Join(home, name, "runs", "one")
		if name == "claimed" {
			require.NoError(t, claimBriefly(location, []string{"etcd", "simple"}))
		}
		made := func(context.Context) error { return os.Mkdir(filepath.Join(location, "seed-1"), 0o777) }
		require.NoError(t, Series(&series.Series{Location: location}, made))
	}
}

func TestSeeds(t *testing.T) {
	shard, err := matrix.ParseShard("2/2")
	require.NoError(t, err)
	all := Seeds([]string{"etcd"}, 7, 3, shard)
	for i, name := range []string{"seed-7", "seed-8", "seed-9"} {
		p := all[i]
		assert.Equal(t, name, p.Name)
		assert.Equal(t, i != 1, p.Elsewhere)
		assert.Equal(t, "etcd --"+strings.Replace(name, "-", "=", 1), strings.Join(p.Args, " "))
	}
}

// How a series ended decides the exit status.
func TestExitOfASeries(t *testing.T) {
	for _, tc := range []struct {
		err    error
		status int
	}{
		{nil, 0},
		{series.ErrInterrupted, 4},
		{&series.Error{Why: "left no summary", Status: 1}, cli.HarnessStatus},
		{&series.Error{Why: "left no summary", Status: cli.UsageStatus}, cli.UsageStatus},
		{errors.New("no such run"), cli.UsageStatus},
	} {
		err := Series(&series.Series{Location: t.TempDir()}, func(context.Context) error { return tc.err })
		if status, _ := cli.ExitCode(err); status != tc.status {
			t.Errorf("%v: exit status %d, want %d", tc.err, status, tc.status)
		}
	}
}

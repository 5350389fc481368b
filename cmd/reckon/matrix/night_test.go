package matrix

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

const nightText = "{system: memory, topology: simple, workload: uniform, fault: none, repeats: 4}"

func newNightRequest(t *testing.T, text string) nightRequest {
	f, err := matrix.Parse("m.yaml", []byte(text))
	require.NoError(t, err)
	return nightRequest{file: f, shards: 2}
}

// plantShard writes a shard of nightText with that many finished runs, which used the program.
func plantShard(t *testing.T, dir string, shard matrix.Shard, runs int, program string) {
	f := newNightRequest(t, nightText).file
	cells, err := planCells(f, simulate.Plans{})
	require.NoError(t, err)
	d, err := campaign.Create(dir, f, cells, shard, results.ThisVersions()["reckon"])
	require.NoError(t, err)
	for _, c := range d.Index.Cells[:runs] {
		path := d.Path(index.CellsDir, c.Name)
		ofCell := func(s *results.Summary) {
			s.Args = c.Args.List()
			s.Seed = c.Seed
		}
		resultstest.ComparedRun{System: c.Args.System, Edit: ofCell}.Write(t, path)
		require.NoError(t, os.WriteFile(filepath.Join(path, results.ReportFile), []byte("a report"), 0o666))
		run, err := results.Open(path)
		require.NoError(t, err)
		file, err := run.ReadPlan()
		require.NoError(t, err)
		file.Versions = results.ThisVersions()
		file.Origin = plan.Origin{Inputs: conditions.NamedInputs(plan.Flags{"app": {program}})}
		require.NoError(t, run.WritePlan(file))
	}
	_, err = campaign.Resume(dir)
	require.NoError(t, err)
}

// namesIn returns the base names of the paths that match the pattern.
func namesIn(pattern ...string) (names []string) {
	found, _ := filepath.Glob(filepath.Join(pattern...)) // the patterns are well-formed
	for _, path := range found {
		names = append(names, filepath.Base(path))
	}
	return names
}

func TestASubmissionResumesOnlyTheSameUnfinishedNight(t *testing.T) {
	t.Parallel()
	const missing = -1
	for _, tc := range []struct {
		name           string
		secondShard    int // its finished runs, of two
		merged         int // those of the merge, of four
		edit           func(r *nightRequest, program string)
		wantNewBecause string
	}{
		{"a lost shard", missing, 2, nil, ""},
		{"a killed shard", 1, 3, nil, ""},
		{"a killed shard without a merge", 1, missing, nil, ""},
		{"a finished night", 2, 4, nil, "is finished"},
		{"a finished night without a merge", 2, missing, nil, "is finished"},
		{"a merge that was finished by hand", 1, 4, nil, "is finished"},
		{"another tag", 1, 3, func(r *nightRequest, _ string) { r.tag = "tuesday" }, "another tag"},
		{"another seed", 1, 3, func(r *nightRequest, _ string) { r.file.Seed++ }, "--seed"},
		{"simulated runs", 1, 3, func(r *nightRequest, _ string) { r.file.Simulated = true }, "--simulate"},
		{"more shards", 2, missing, func(r *nightRequest, _ string) { r.shards = 3 }, "--shards"},
		{"another file", 1, 3, func(r *nightRequest, _ string) { *r = newNightRequest(t, nightText+" # x") }, "file"},
		{"another program", missing, 2, func(_ *nightRequest, program string) {
			require.NoError(t, os.WriteFile(program, []byte("second"), 0o666))
		}, "etcd.bin"},
	} {
		root := t.TempDir()
		program := filepath.Join(t.TempDir(), "etcd.bin")
		require.NoError(t, os.WriteFile(program, []byte("first"), 0o666))
		plantShard(t, filepath.Join(root, "shard-1"), matrix.Shard{Index: 1, Of: 2}, 2, program)
		if tc.secondShard != missing {
			plantShard(t, filepath.Join(root, "shard-2"), matrix.Shard{Index: 2, Of: 2}, tc.secondShard, program)
		}
		if tc.merged != missing {
			plantShard(t, filepath.Join(root, wholeDir), matrix.Shard{}, tc.merged, program)
		}
		r := newNightRequest(t, nightText)
		if tc.edit != nil {
			tc.edit(&r, program)
		}
		_, why := r.decide(root, "id")
		assert.Equal(t, tc.wantNewBecause == "", why == "", tc.name)
		assert.Contains(t, why, tc.wantNewBecause, tc.name)
		shards := namesIn(root, "shard-*")
		wantLeft := shards
		wantEarlier := []string(nil)
		if tc.wantNewBecause != "" {
			wantLeft = nil
			wantEarlier = append(shards, namesIn(root, wholeDir)...)
		}
		require.NoError(t, r.begin(root, "id"))
		left := append(namesIn(root, "shard-*"), namesIn(root, wholeDir)...)
		earlier := namesIn(root, earlierDir, "*", "*")
		assert.True(t, slices.Equal(left, wantLeft),
			"%s: got %q in place and %q earlier, want %q and %q", tc.name, left, earlier, wantLeft, wantEarlier)
		assert.True(t, slices.Equal(earlier, wantEarlier),
			"%s: got %q in place and %q earlier, want %q and %q", tc.name, left, earlier, wantLeft, wantEarlier)
	}
}

func TestShardsOfASubmissionNeverMoveEachOther(t *testing.T) {
	t.Parallel()
	const shards = 8
	root := t.TempDir()
	r := newNightRequest(t, nightText)
	for night := range 5 {
		id := fmt.Sprint("night", night)
		var all sync.WaitGroup
		for i := range shards {
			all.Go(func() {
				err := r.begin(root, id)
				if err == nil {
					err = os.MkdirAll(filepath.Join(root, fmt.Sprint("shard-", i), id), 0o777)
				}
				if err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		require.NoError(t, r.begin(root, id)) // as a shard that is started again
		if got, want := namesIn(root, "shard-*", "*"), slices.Repeat([]string{id}, shards); !slices.Equal(got, want) {
			t.Fatalf("got %q in the shards, want %q", got, want)
		}
		if got := namesIn(root, earlierDir, "*", "*", "*"); len(got) != night*shards {
			t.Fatalf("got %q in earlier nights, want %d shards", got, night*shards)
		}
	}
}

func TestTheNextShardCompletesTheMovesOfAKilledOne(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	for _, dir := range []string{"earlier/monday/shard-1/old", "shard-2/old"} {
		require.NoError(t, os.MkdirAll(filepath.Join(root, dir), 0o777))
	}
	moves := rotation{Names: []string{"shard-1", "shard-2"}, To: "earlier/monday"}
	require.NoError(t, moves.record(filepath.Join(root, submissionsDir, "id")))
	require.NoError(t, newNightRequest(t, nightText).begin(root, "id"))
	if got := namesIn(root, moves.To, "*"); !slices.Equal(got, moves.Names) {
		t.Errorf("got %q in the earlier night, want %q", got, moves.Names)
	}
}

func TestAMergeNeedsAShardOfItsSubmission(t *testing.T) {
	root := t.TempDir()
	whole := filepath.Join(root, wholeDir)
	require.NoError(t, newNightRequest(t, nightText).begin(root, "monday-1"))
	expect := func(id string, want int) {
		t.Helper()
		t.Setenv(submissionVariable, id)
		if got, _ := cli.ExitCode(checkSubmissionBegan(whole)); got != want {
			t.Errorf("%q: got the status %d, want %d", id, got, want)
		}
	}
	expect("", 0)
	expect("monday-1", 0)
	expect("monday-", 0)
	expect("monday-2", 4)
	expect("../monday-1", 2)
	require.NoError(t, os.Mkdir(whole, 0o777))
	expect("monday-", 4)
}

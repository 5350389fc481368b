package matrix

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

const imageBytes = 16 << 20

// killedRun makes the directory of a run that has left a sparse disk image, and returns the image's path.
func killedRun(t *testing.T, path string, flags plan.Flags) string {
	run, err := results.Create(path)
	require.NoError(t, err)
	require.NoError(t, run.WritePlan(results.PlanFile{Flags: flags}))
	require.NoError(t, os.MkdirAll(run.Path(results.ScratchDir), 0o777))
	image, err := os.Create(run.Path(results.ScratchDir, "n1.img"))
	require.NoError(t, err)
	defer image.Close()
	for _, at := range []int64{5000, imageBytes / 2} {
		_, err = image.WriteAt(bytes.Repeat([]byte("data"), 20_000), at)
		require.NoError(t, err)
	}
	require.NoError(t, image.Truncate(imageBytes))
	return image.Name()
}

// killedMatrix returns a matrix whose only cell was killed twice, and the images of both attempts.
func killedMatrix(t *testing.T, flags plan.Flags) (dir *campaign.Dir, images []string) {
	f, err := matrix.Parse("m.yaml", []byte("{system: memory, topology: simple, workload: uniform, fault: none}"))
	require.NoError(t, err)
	cells, err := planCells(f, simulate.Plans{})
	require.NoError(t, err)
	dir, err = campaign.Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
	require.NoError(t, err)
	c := dir.Index.Cells[0]
	c.State = index.Finished
	c.Outcome = index.Crashed("The run was killed.", nil)
	require.NoError(t, dir.Write())
	return dir, []string{
		killedRun(t, dir.Path(index.CellsDir, c.Name), flags),
		killedRun(t, dir.Path(index.AsideDir, c.Name, "1"), flags),
	}
}

var fromSnapshot = plan.Flags{"from-snapshot": {"/backup.db"}}

func TestResumeRemovesSnapshotData(t *testing.T) {
	for name, c := range map[string]struct {
		flags                     plan.Flags
		keepBefore, keepNow, kept bool
	}{
		"snapshot":           {flags: fromSnapshot},
		"--keep-data now":    {flags: fromSnapshot, keepNow: true, kept: true},
		"--keep-data before": {flags: fromSnapshot, keepBefore: true, kept: true},
		"other data":         {kept: true},
	} {
		dir, images := killedMatrix(t, c.flags)
		options := campaign.Options{Jobs: 1}
		t.Log(runMatrix(dir, options, Runner{KeepData: c.keepBefore}, nightly{})) // the cell stays inconclusive
		t.Log((&matrixCall{resume: dir.Path(), runner: Runner{KeepData: c.keepNow}, Options: options}).run(nil))
		for _, image := range images {
			if _, err := os.Stat(image); (err == nil) != c.kept {
				t.Errorf("%s: %s: %v", name, image, err)
			}
		}
	}
}

func modificationTimes(t *testing.T, dir string) map[string]time.Time {
	times := map[string]time.Time{}
	require.NoError(t, filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		require.NoError(t, err)
		times[path] = info.ModTime()
		return nil
	}))
	return times
}

func TestMergeLeavesOutSnapshotData(t *testing.T) {
	dir, images := killedMatrix(t, fromSnapshot)
	before := modificationTimes(t, dir.Path())
	merged, err := campaign.Merge(filepath.Join(t.TempDir(), "all"), []string{dir.Path()})
	require.NoError(t, err)
	for _, image := range images {
		data := merged.Path(strings.TrimPrefix(filepath.Dir(image), dir.Path()))
		assert.False(t, isDirectory(data), "%s: expected the run without its data", data)
		assert.True(t, isDirectory(filepath.Dir(data)), "%s: expected the run without its data", data)
	}
	if !maps.Equal(before, modificationTimes(t, dir.Path())) {
		t.Error("merge changed its source")
	}
}

func TestCopiesStaySparse(t *testing.T) {
	dir, images := killedMatrix(t, nil)
	merged, err := campaign.Merge(filepath.Join(t.TempDir(), "all"), []string{dir.Path()})
	require.NoError(t, err)

	home := filepath.Join(t.TempDir(), "a")
	scratch, err := newScratchRun(t.TempDir(), "a", home)
	require.NoError(t, err)
	moved := strings.Replace(killedRun(t, scratch.run, nil), scratch.run, home, 1)
	require.NoError(t, scratch.moveTo(home, func(err error) { t.Error(err) }))

	want, err := os.ReadFile(images[0])
	require.NoError(t, err)
	for _, image := range []string{merged.Path(strings.TrimPrefix(images[0], dir.Path())), moved} {
		got, err := os.ReadFile(image)
		require.NoError(t, err)
		var stat syscall.Stat_t
		require.NoError(t, syscall.Stat(image, &stat))
		same := bytes.Equal(got, want)
		used := 512 * stat.Blocks
		assert.True(t, same, "%s takes %d bytes; its content is the same", image, used)
		assert.LessOrEqual(t, used, int64(imageBytes/4), "%s takes %d bytes; its content is the same", image, used)
	}
}

package matrix

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// nameOfDay returns the dated name of a night in January.
func nameOfDay(day int) string { return fmt.Sprintf("202701%02d-021700", day) }

// indexOfDay returns the index of a compared night of nightly.yaml, which needs the nights of those days.
func indexOfDay(day int, needs ...int) *index.Index {
	x := &index.Index{
		Version: index.Version, File: "nightly.yaml", Started: time.Date(2027, 1, day, 2, 17, 0, 0, time.UTC),
		Baseline: &index.Baseline{Needed: []string{}},
	}
	for _, other := range needs {
		x.Baseline.Needed = append(x.Baseline.Needed, nameOfDay(other))
	}
	return x
}

func writeNight(t *testing.T, path string, x *index.Index) {
	t.Helper()
	text, err := json.Marshal(x)
	require.NoError(t, err)
	require.NoError(t, os.MkdirAll(path, 0o777))
	require.NoError(t, os.WriteFile(filepath.Join(path, index.IndexFile), text, 0o666))
	require.NoError(t, os.WriteFile(filepath.Join(path, index.MatrixFile), nil, 0o666))
}

// daysIn returns the days from 1 to 9 that have a night in the history.
func daysIn(history string) (days string) {
	for day := 1; day <= 9; day++ {
		if _, err := os.Stat(filepath.Join(history, nameOfDay(day), index.IndexFile)); err == nil {
			days += fmt.Sprint(day)
		}
	}
	return days
}

func TestKeepDeletesOnlyOwnNightsThatNoGateNeeds(t *testing.T) {
	t.Parallel()
	type nights = map[int]*index.Index
	shard := matrix.Shard{Index: 1, Of: 2}
	for _, tc := range []struct {
		name    string
		change  func(n nights)
		tonight int
		want    string
	}{
		{"the latest two stay", func(nights) {}, 6, "56"},
		{"tonight needs some", func(n nights) { n[6] = indexOfDay(6, 1, 3) }, 6, "1356"},
		{"only an earlier night needed one", func(n nights) { n[5] = indexOfDay(5, 1) }, 6, "56"},
		{"another file", func(n nights) { n[1].File = "weekly.yaml"; n[2].File = "weekly.yaml" }, 6, "1256"},
		{"another folder", func(n nights) { n[1].File = "b/nightly.yaml"; n[1].Baseline = nil }, 6, "156"},
		{"another spelling", func(n nights) { n[1].File = "./nightly.yaml" }, 6, "56"},
		{"simulated nights", func(n nights) { n[1].Simulated = true; n[2].Simulated = true }, 6, "1256"},
		{"other nights do not count", func(n nights) { n[5].File = "weekly.yaml" }, 6, "456"},
		{"another file needs one", func(n nights) { n[2] = indexOfDay(2, 1); n[2].File = "weekly.yaml" }, 6, "1256"},
		{"and its latest night was killed", func(n nights) {
			n[2] = indexOfDay(2, 1)
			n[2].File = "weekly.yaml"
			n[3].File = "weekly.yaml"
			n[3].Baseline.Needed = nil
		}, 6, "12356"},
		{"shards do not count", func(n nights) { n[5].Shard = shard; n[5].Baseline = nil }, 6, "456"},
		{"tonight is a shard", func(n nights) { n[6].Shard = shard }, 6, "123456"},
		{"tonight is unfinished", func(n nights) { n[6].Unfinished = 1 }, 6, "123456"},
		{"an older night is resumed", func(n nights) { n[3] = indexOfDay(3, 2) }, 3, "23456"},
	} {
		history := t.TempDir()
		all := nights{}
		for day := 1; day <= 6; day++ {
			all[day] = indexOfDay(day)
		}
		tc.change(all)
		for day, x := range all {
			writeNight(t, filepath.Join(history, nameOfDay(day)), x)
		}
		require.NoError(t, deleteOldNights(history, all[tc.tonight], 2))
		if got := daysIn(history); got != tc.want {
			t.Errorf("%s: got the days %s, want %s", tc.name, got, tc.want)
		}
	}
}

func TestKeepSparesFilesLinksAndLockedNights(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	history := filepath.Join(root, "nights")
	outside := filepath.Join(root, "outside")
	in := func(elem ...string) string { return filepath.Join(history, filepath.Join(elem...)) }
	spared := []string{
		outside, in("golden"), in("archive", nameOfDay(1)), in(nameOfDay(1) + "-mine"), in(deletedPrefix + "mine"),
	}
	for _, path := range spared {
		writeNight(t, path, indexOfDay(1))
	}
	for _, day := range []int{2, 3, 4, 9} {
		writeNight(t, in(nameOfDay(day)), indexOfDay(day))
	}
	require.NoError(t, os.Symlink(outside, in(nameOfDay(1))))
	require.NoError(t, os.Symlink(outside, in(nameOfDay(2), "link")))
	require.NoError(t, os.Symlink(outside, in(deletedPrefix+"LINK")))
	require.NoError(t, os.WriteFile(in(nameOfDay(4), index.IndexFile), []byte("damaged"), 0o666))
	writeNight(t, in(deletedPrefix+"KILLED"), indexOfDay(1))
	unlock, err := Lock(in(nameOfDay(3)))
	require.NoError(t, err)
	defer unlock()

	link := filepath.Join(root, "link")
	require.NoError(t, os.Symlink(history, link))
	require.NoError(t, deleteOldNights(link, indexOfDay(9), 1))
	if got, want := daysIn(history), "1349"; got != want {
		t.Errorf("got the days %s, want %s", got, want)
	}
	for _, path := range spared {
		if _, err := os.Stat(filepath.Join(path, index.IndexFile)); err != nil {
			t.Errorf("got %v, want the night to stay", err)
		}
	}
	hidden, err := filepath.Glob(in(deletedPrefix + "*"))
	require.NoError(t, err)
	if got, want := strings.Join(hidden, " "), in(deletedPrefix+"LINK")+" "+in(deletedPrefix+"mine"); got != want {
		t.Errorf("got the hidden files %s, want %s", got, want)
	}
}

func TestAWholeNightIsNeverTakenForACopy(t *testing.T) {
	t.Parallel()
	history := t.TempDir()
	x := indexOfDay(1)
	path := filepath.Join(history, nameOfDay(1))
	writeNight(t, path, x)
	if got := findCopy(history, x); got != path {
		t.Errorf("got the copy %q, want %q", got, path)
	}
	if got := findCopy(history, indexOfDay(2)); got != "" {
		t.Errorf("got the copy %q of another night, want none", got)
	}
	require.NoError(t, os.Mkdir(filepath.Join(path, index.LogsDir), 0o777))
	if got := findCopy(history, x); got != "" {
		t.Errorf("got the copy %q, want none beside a whole night", got)
	}
}

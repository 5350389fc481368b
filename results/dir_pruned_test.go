package results

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
)

// record returns a summarised run that has every file of a record.
func record(t *testing.T, killed bool) *Dir {
	dir, err := Create(t.TempDir() + "/run")
	require.NoError(t, err)
	for range 3 {
		require.NoError(t, errors.Join(dir.Op(history.Op{}), dir.Change(history.Change{}), dir.Pass(history.Pass{}), dir.Notices([]byte("{}"))))
		require.NoError(t, dir.API([]byte("{}")))
	}
	require.NoError(t, errors.Join(dir.Event(history.Event{Kind: history.Injected}), dir.Event(history.NewPhase("load"))))
	s := Summary{Ops: Ops{Offered: 3}, Phases: []PhaseAt{{Name: "load"}}}
	if !killed {
		require.NoError(t, errors.Join(dir.Event(history.NewDone(history.Counts{Ops: 3, Changes: 3, Passes: 3, Notices: 3})),
			dir.Event(history.Event{Kind: history.Captured})))
		s.Ops.Offered = 1
		s.Captured = []Captured{{}}
		s.Phases = append(s.Phases, PhaseAt{Name: "done"})
	}
	require.NoError(t, errors.Join(dir.Close(), dir.WriteSummary(s), dir.WriteFile(answers.File, []byte("{}\n{}\n{}\n"))))
	return dir
}

func TestEveryLossIsNamed(t *testing.T) {
	for killed, files := range map[bool][]string{
		false: {OpsFile, EventsFile, ChangesFile, PassesFile, WatchesFile},
		true:  {OpsFile, EventsFile},
	} {
		dir := record(t, killed)
		for _, name := range files {
			whole, err := os.ReadFile(dir.Path(name))
			require.NoError(t, errors.Join(err, CheckRecord(dir)))
			wantError := func(text string) {
				t.Helper()
				err := CheckRecord(dir)
				require.ErrorIs(t, err, ErrPruned, "killed %t", killed)
				require.True(t, strings.HasSuffix(err.Error(), text), "killed %t: got %v, want %q", killed, err, text)
			}
			lastLine := bytes.LastIndexByte(bytes.TrimSpace(whole), '\n') + 1
			for _, size := range []int{len(whole) - 2, lastLine, lastLine / 2, 0} {
				require.NoError(t, os.Truncate(dir.Path(name), int64(size)))
				wantError(name + " is truncated")
			}
			require.NoError(t, os.Remove(dir.Path(name)))
			wantError(name + " is missing")
			require.NoError(t, errors.Join(dir.WriteFile(name, whole), CheckRecord(dir)))
		}
	}
}

func TestUnneededFilesAndRunsWithoutSummariesAreAccepted(t *testing.T) {
	dir := record(t, false)
	require.NoError(t, errors.Join(os.Remove(dir.Path(ChangesFile)), CheckRecord(dir, ChangesFile)))
	require.NoError(t, errors.Join(os.Remove(dir.Path(SummaryFile)), CheckRecord(dir)))
}

func TestDamagedSummaryHidesNoLoss(t *testing.T) {
	dir := record(t, false)
	require.NoError(t, errors.Join(os.Truncate(dir.Path(SummaryFile), 9), CheckRecord(dir), os.Remove(dir.Path(ChangesFile))))
	if err := CheckRecord(dir); !errors.Is(err, ErrPruned) {
		t.Errorf("got %v, want %v", err, ErrPruned)
	}
}

func TestOtherLinesThanTheSummaryHadAreNamed(t *testing.T) {
	same := func(b []byte) []byte { return b }
	doubled := func(b []byte) []byte { return bytes.Repeat(b, 2) }
	gap := func(b []byte) []byte { return b[bytes.IndexByte(b, '\n')+1:] }
	crlf := func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n")) }
	for _, tc := range []struct {
		name            string
		killed          bool
		summarised, now func([]byte) []byte
		wantKept        bool
	}{
		{"intact", false, same, same, false},
		{"CRLF", false, same, crlf, false},
		{"gap", false, same, gap, true},
		{"doubled", false, same, doubled, true},
		{"gap in a killed run", true, same, gap, true},
		{"summarised while it ran", true, gap, same, false},
	} {
		dir := record(t, tc.killed)
		for _, file := range recordFiles {
			err := checkEdited(t, dir, file, tc.summarised, tc.now)
			got := errors.Is(err, ErrPruned)
			assert.Equal(t, tc.wantKept, got,
				"%s, %s: want an error that names the file: %t", tc.name, file, tc.wantKept)
			assert.False(t, got && !strings.Contains(err.Error(), file),
				"%s, %s: got %v, want an error that names the file: %t", tc.name, file, err, tc.wantKept)
		}
	}
	if err := checkEdited(t, record(t, false), OpsFile, gap, same); err != nil {
		t.Errorf("a repaired copy: got %v, want no error", err)
	}
}

// checkEdited summarises the run with one edit of the file, checks it with another, and restores the file.
func checkEdited(t *testing.T, dir *Dir, file string, summarised, now func([]byte) []byte) error {
	whole, err := os.ReadFile(dir.Path(file))
	require.NoError(t, errors.Join(err, dir.WriteFile(file, summarised(whole))))
	defer func() { require.NoError(t, dir.WriteFile(file, whole)) }()
	s, err := dir.ReadSummary()
	s.RecordLines = CountLines(dir)
	require.NoError(t, errors.Join(err, dir.WriteSummary(s), dir.WriteFile(file, now(whole))))
	return CheckRecord(dir)
}

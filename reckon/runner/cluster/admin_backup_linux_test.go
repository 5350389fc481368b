package cluster

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
)

// A backupSource is a store whose snapshots end with the errors, in turn.
type backupSource struct {
	dead
	administered
	ends       *[]error
	inspection error // of every snapshot
}

var _ admin.System = backupSource{}

func (s backupSource) BackUp(
	_ context.Context, _ reckon.Member, file string, _ reckon.Dial, begun func(),
) (admin.Backup, error) {
	begun()
	end := (*s.ends)[0]
	*s.ends = (*s.ends)[1:]
	return admin.Backup{Bytes: 1 << 30}, errors.Join(end, os.WriteFile(file, nil, 0o600))
}

func (s backupSource) InspectSnapshot(context.Context, string) (int64, history.KeySum, error) {
	return 1, history.KeySum{}, s.inspection
}

// scratch is a recorder with nothing but a directory.
type scratch struct {
	history.Recorder
	dir string
}

func (s scratch) Scratch(string) (string, error) { return s.dir, nil }

// backupAdministrator returns an administrator of the store, and a function that lists the kinds of its events.
func backupAdministrator(t *testing.T, store reckon.System) (a *Administrator, kinds func() []string) {
	a = operate(t, "n1", "n2")
	a.System = store
	a.Clock = clock.NewMonotonic(0)
	a.Journal = scratch{dir: t.TempDir()}
	var all []string
	var mu sync.Mutex
	a.Event = func(e history.Event) {
		mu.Lock()
		defer mu.Unlock()
		if _, isDamaged := e.Backup(); isDamaged {
			e.Kind += "-damaged"
		}
		all = append(all, string(e.Kind))
	}
	return a, func() []string { return all }
}

func TestEachBackupIsRecordedAndRemoved(t *testing.T) {
	damaged := admin.DamagedSnapshotError("is empty")
	broken := errors.New("connection reset")
	for name, tc := range map[string]struct {
		ends       []error
		inspection error
		want       string
	}{
		"whole":              {[]error{nil, nil}, nil, "verified verified snapshot snapshot"},
		"another hash":       {[]error{nil, damaged}, nil, "verified verified-damaged snapshot"},
		"broken and damaged": {[]error{broken, damaged}, nil, "missed verified-damaged"},
		"no database":        {[]error{nil}, damaged, "verified snapshot-damaged"},
		"cannot be opened":   {[]error{nil}, context.Canceled, "verified snapshot-unopened"},
	} {
		a, kinds := backupAdministrator(t, backupSource{ends: new(tc.ends), inspection: tc.inspection})
		for _, end := range tc.ends {
			heal, err := a.Do(t.Context(), unseen{}, "n1", admin.BackUpTo("n2"))
			require.NoError(t, err)
			if err := heal(t.Context()); (err != nil) != (end == broken) {
				t.Errorf("%s: a stream that ends with %v: the heal returned %v", name, end, err)
			}
		}
		a.InspectBackups()
		if got := strings.Join(kinds(), " "); got != tc.want {
			t.Errorf("%s: got the events %q, want %q", name, got, tc.want)
		}
		if left, _ := os.ReadDir(a.Journal.(scratch).dir); len(left) > 0 {
			t.Errorf("%s: got the files %v, want none", name, left)
		}
	}
}

func TestManyBackupsDoNotFillTheDisk(t *testing.T) {
	const backups = 4 // of 1 GiB
	a, _ := backupAdministrator(t, backupSource{ends: new(make([]error, backups))})
	var got []int
	for range backups {
		heal, err := a.Do(t.Context(), unseen{}, "n1", admin.BackUpTo("n2"))
		require.NoError(t, err)
		require.NoError(t, heal(t.Context()))
		a.Verified()
		files, _ := os.ReadDir(a.Journal.(scratch).dir)
		got = append(got, len(files))
	}
	if want := []int{1, 2, 3, 1}; !slices.Equal(got, want) {
		t.Errorf("files after each backup: got %v, want %v", got, want)
	}
}

func (backupSource) AwaitCatchUp(context.Context, reckon.Member, reckon.Dial) error { return nil }

func TestADamagedSnapshotIsRecordedAndNotRestored(t *testing.T) {
	damaged := admin.DamagedSnapshotError("is empty")
	for _, store := range []backupSource{{ends: &[]error{damaged}}, {ends: &[]error{nil}, inspection: damaged}} {
		a, kinds := backupAdministrator(t, store)
		if _, err := a.Do(t.Context(), unseen{}, "n2", admin.Save); !errors.Is(err, damaged) {
			t.Errorf("got %v, want %v", err, damaged)
		}
		if got, want := kinds(), []string{"snapshot-damaged"}; !slices.Equal(got, want) {
			t.Errorf("got the events %v, want %v", got, want)
		}
		if a.saved.file != "" {
			t.Errorf("got %s to restore, want nothing", a.saved.file)
		}
	}
}

// An endlessSource is a store whose snapshots never end.
type endlessSource struct {
	dead
	administered
}

var _ admin.System = endlessSource{}

func (endlessSource) BackUp(
	ctx context.Context, _ reckon.Member, _ string, _ reckon.Dial, begun func(),
) (admin.Backup, error) {
	begun()
	<-ctx.Done()
	return admin.Backup{}, ctx.Err()
}

func TestARunThatIsCutShortDoesNotWaitForItsBackup(t *testing.T) {
	for cause, want := range map[error][]history.EventKind{
		context.Canceled:             {history.Interrupted},
		errors.New("a node crashed"): nil,
	} {
		var got []history.EventKind
		runCtx, cutShort := context.WithCancelCause(t.Context())
		a := operate(t, "n1", "n2")
		a.System = endlessSource{}
		a.Clock = clock.NewMonotonic(0)
		a.RunCtx = runCtx
		a.Journal = scratch{dir: t.TempDir()}
		a.Event = func(e history.Event) { got = append(got, e.Kind) }
		heal, err := a.Do(t.Context(), unseen{}, "n1", admin.BackUpTo("n2"))
		require.NoError(t, err)
		cutShort(cause)
		healCtx, cancel := context.WithTimeout(t.Context(), time.Minute)
		err = heal(healCtx)
		if assert.NoError(t, err, "%v", cause) {
			assert.NoError(t, healCtx.Err(), "%v", cause)
		}
		cancel()
		if !slices.Equal(got, want) {
			t.Errorf("%v: got the events %v, want %v", cause, got, want)
		}
	}
}

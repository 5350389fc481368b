package cluster

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
)

// A backupSource is a store whose snapshots end with the errors, in turn.
type backupSource struct {
	dead
	administered
	ends *[]error
}

var _ admin.System = backupSource{}

func (s backupSource) BackUp(_ context.Context, _ reckon.Member, _ reckon.Dial, begun func()) (int64, error) {
	begun()
	end := (*s.ends)[0]
	*s.ends = (*s.ends)[1:]
	return 1 << 20, end
}

func TestOnlyADamagedBackupIsAViolation(t *testing.T) {
	damaged, broken := admin.DamagedSnapshotError("is empty"), errors.New("connection reset")
	for name, tc := range map[string]struct {
		ends       []error
		want       check.Verdict
		wantMissed bool
	}{
		"whole":              {[]error{nil, nil}, check.Valid, false},
		"damaged":            {[]error{damaged}, check.Invalid, false},
		"one of three":       {[]error{nil, damaged, nil}, check.Invalid, false},
		"broken stream":      {[]error{broken}, check.Unknown, true},
		"broken and damaged": {[]error{broken, damaged}, check.Invalid, true},
	} {
		t.Run(name, func(t *testing.T) {
			var h history.History
			missed := false
			a := operate(t, "n1", "n2")
			a.System = backupSource{ends: new(tc.ends)}
			a.Clock = clock.NewMonotonic(0)
			a.Event = func(e history.Event) {
				h.Events = append(h.Events, e)
				missed = missed || e.Kind == history.Missed
			}
			for _, end := range tc.ends {
				heal, err := a.Do(t.Context(), unseen{}, "n1", admin.BackUpTo("n2"))
				if err != nil {
					t.Fatal(err)
				}
				if err := heal(t.Context()); (err != nil) != (end == broken) {
					t.Errorf("a stream that ends with %v: the heal returned %v", end, err)
				}
			}
			if got, _ := check.Backups(&h); got.Verdict != tc.want || missed != tc.wantMissed {
				t.Errorf("got %v (%s) and missed = %t, want %v and %t", got.Verdict, got.Detail, missed, tc.want, tc.wantMissed)
			}
		})
	}
}

// An endlessSource is a store whose snapshots never end.
type endlessSource struct {
	dead
	administered
}

var _ admin.System = endlessSource{}

func (endlessSource) BackUp(ctx context.Context, _ reckon.Member, _ reckon.Dial, begun func()) (int64, error) {
	begun()
	<-ctx.Done()
	return 0, ctx.Err()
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
		a.Event = func(e history.Event) { got = append(got, e.Kind) }
		heal, err := a.Do(t.Context(), unseen{}, "n1", admin.BackUpTo("n2"))
		if err != nil {
			t.Fatal(err)
		}
		cutShort(cause)
		healCtx, cancel := context.WithTimeout(t.Context(), time.Minute)
		if err := heal(healCtx); err != nil || healCtx.Err() != nil {
			t.Errorf("%v: the heal returned %v, and its context has %v; want neither error", cause, err, healCtx.Err())
		}
		cancel()
		if !slices.Equal(got, want) {
			t.Errorf("%v: got the events %v, want %v", cause, got, want)
		}
	}
}

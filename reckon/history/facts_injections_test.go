package history

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestWhatWasReclaimedIsReadBack(t *testing.T) {
	verified := func() Event { return NewVerified(0, EndInjected, "n1", "done") }
	for _, want := range []Reclaimed{{Revisions: new(int64(0))}, {Revisions: new(int64(7))}, {Bytes: new(int64(4096))}} {
		if diff := cmp.Diff(&want, verified().WithReclaimed(want).Reclaimed()); diff != "" {
			t.Errorf("(-want, +got):\n%s", diff)
		}
	}
	if got := verified().WithReclaimed(Reclaimed{}).Reclaimed(); got != nil {
		t.Errorf("nothing was reclaimed: got %+v, want nil", got)
	}
}

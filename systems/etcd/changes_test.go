package etcd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Each row has the responses of a watch of revisions 5 to 7. An event is a revision and a key.
func TestABadWatchOfTheHistoryIsTheStoresFailure(t *testing.T) {
	for _, tc := range []struct {
		responses, recorded, want string
		stalled                   bool
	}{
		{"5a 5b, 6a 7a 8a", "5a 5b 6a 7a", "", false},
		{"5a, 5b, 6b, 7b", "5a 5b 6b 7b", "", false},
		{"4a 5a 6a 7a", "", "delivered revision 4, although it was to begin at 5", false},
		{"5a, 7a 6a", "5a", "delivered revision 6 after revision 7", false},
		{"5a 6a 6b, 6a 7a", "5a 6a 6b", "delivered a change of revision 6 twice", false},
		{"5a 6a", "5a 6a", "stopped at revision 6 of 7, and stayed silent for 30s", true},
	} {
		synctest.Test(t, func(t *testing.T) {
			responses := make(chan clientv3.WatchResponse, 10)
			for text := range strings.SplitSeq(tc.responses, ",") {
				var r clientv3.WatchResponse
				for e := range strings.FieldsSeq(text) {
					kv := &mvccpb.KeyValue{ModRevision: int64(e[0] - '0'), Key: []byte(e[1:])}
					r.Events = append(r.Events, &clientv3.Event{Kv: kv})
				}
				responses <- r
			}
			w := watch{
				first: 5, last: 7, answers: responses, cancel: func() {}, keys: map[string]bool{},
				mapChange: func(c history.Change, _ string) (history.Change, bool) { return c, true },
			}
			var recorded []string
			_, err := w.drain(t.Context(), reckon.Member{Name: "n1"}, func(c history.Change) bool {
				recorded = append(recorded, fmt.Sprint(c.Revision, c.Key))
				return true
			})
			if got := strings.Join(recorded, " "); got != tc.recorded {
				t.Errorf("%s: got the changes %q, want %q", tc.responses, got, tc.recorded)
			}
			want := answers.WatchError{Node: "n1", Stalled: tc.stalled, What: tc.want}
			got, isBad := errors.AsType[*answers.WatchError](err)
			assert.Equal(t, tc.want == "", err == nil, tc.responses)
			assert.False(t, err != nil && (!isBad || *got != want), "%s: got %#v, want %#v", tc.responses, err, want)
		})
	}
}

// A silentWatcher is the client of a member that never confirms a watch.
type silentWatcher struct{ clientv3.Watcher }

func (silentWatcher) Watch(ctx context.Context, _ string, _ ...clientv3.OpOption) clientv3.WatchChan {
	<-ctx.Done()
	return nil
}

func TestAWatchThatIsNeverCreatedHasStalled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, err := openWatch(t.Context(), silentWatcher{}, reckon.Member{Name: "n1"}, 5, 7)
		bad, ok := errors.AsType[*answers.WatchError](err)
		if !ok {
			t.Fatalf("got the error %v, want a WatchError", err)
		}
		if !bad.Stalled {
			t.Errorf("got %v, want a stall", bad)
		}
	})
}

func TestTheReasonOfARefusedWatchIsARefusal(t *testing.T) {
	const reason = "mvcc: watcher range is empty"
	for text, want := range map[string]string{reason: reason, "connection reset": ""} {
		if got := new(etcd).Refusal(restoreStatus(errors.New(text))); got != want {
			t.Errorf("%s: got the refusal %q, want %q", text, got, want)
		}
	}
}

package app

import (
	"context"
	"io"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// A slowStore has one key, and takes 1.5 s to write it again.
type slowStore struct {
	apprecord.Store
	key      apprecord.Range
	modified int64
}

func (s *slowStore) Inspect(context.Context, reckon.Member, apprecord.Query, reckon.Dial) (apprecord.Snapshot, error) {
	states := map[string]apprecord.KeyState{s.key.Key: {Modified: s.modified}}
	return apprecord.Snapshot{Keys: map[apprecord.Range]map[string]apprecord.KeyState{s.key: states}}, nil
}

func (s *slowStore) RewriteKey(context.Context, reckon.Member, string, reckon.Dial) error {
	time.Sleep(1500 * time.Millisecond)
	s.modified++
	return nil
}

type clockSince time.Time

func (c clockSince) Now() time.Duration { return time.Since(time.Time(c)) }

func TestARoundEndsAfterTheWriteOfAHeldWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		key := apprecord.Range{Key: "in"}
		from := netip.MustParseAddrPort("10.0.0.1:4000")
		watch := apprecord.NewRequest("", apprecord.Operation{Name: "watch", Keys: key})
		var tracking apprecord.Config
		tracking.Expected.Requests = []apprecord.RequestKind{watch.Kind}
		env := worker.Env{
			Members: []reckon.Member{{Name: "n1"}}, Clock: clockSince(time.Now().Add(-time.Minute)),
			Dial: func(string) reckon.Dial { return nil }, Event: func(history.Event) {},
		}
		o := &observer{
			env: env, tracker: rules.New(tracking), recorder: apprecord.NewRecorder(io.Discard, tracking),
			instances: map[netip.Addr]followedInstance{from.Addr(): {name: "app on c1", host: "c1"}},
		}
		o.Store = &slowStore{key: key, modified: 2}
		o.IsOwnKey = func(string) bool { return false }
		o.tell(apprecord.Input{Kind: apprecord.RoundBegan, Fault: apprecord.WatchGap})
		o.running.Go(func() {
			o.answer(t.Context(), apprecord.Question{Fault: apprecord.WatchGap, Node: "n1", From: from, Request: watch})
		})
		defer o.running.Wait()
		synctest.Wait()

		a := &Application{env: env, observer: o}
		const want = "affected requests: 1"
		got, err := a.EndRound(t.Context(), apprecord.WatchGap)
		assert.Equal(t, want, got)
		assert.NoError(t, err)
	})
}

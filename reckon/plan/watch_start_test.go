package plan

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
)

func everyClientStartsNow(starts []WatchStart, clients int) bool {
	startsNow := make([]bool, min(clients, len(starts)))
	for i, start := range starts {
		if start == WatchNow {
			startsNow[i%clients] = true
		}
	}
	return !slices.Contains(startsNow, false)
}

func TestEveryWatchingClientStartsNow(t *testing.T) {
	for clients := 1; clients <= 12; clients++ {
		for streams := range 40 {
			l := WatchLayout{Streams: streams, Clients: clients, LoadVersion: reckon.LoadVersion}
			starts := l.Starts()
			if !everyClientStartsNow(starts, clients) {
				t.Errorf("%+v: got %v, want a stream of each client to start now", l, starts)
			}
			hasBoth := slices.Contains(starts, WatchPast) && slices.Contains(starts, WatchFuture)
			if streams >= clients+2 && !hasBoth {
				t.Errorf("%+v: got %v, want a past and a future start", l, starts)
			}
			former := WatchLayout{Streams: streams, Clients: clients, LoadVersion: 1}.Starts()
			for i, start := range former {
				if start != WatchStart(i%3) {
					t.Fatalf("%+v: got %v for version 1, want the starts in turn", l, former)
				}
			}
			want := !everyClientStartsNow(former, clients)
			changed := !slices.Equal(starts, former)
			assert.Equal(t, want, changed)
			assert.Equal(t, want, l.PerClient())
		}
	}
}

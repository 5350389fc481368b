package link

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestAPathCatchesUpIfItKeepsSendingItsBacklog(t *testing.T) {
	const start, wait = time.Minute, 40 * time.Second
	anyPath := func(Path) bool { return true }
	sending := Sockets{Unsent: 1, Segments: 3, Retransmitted: 2}
	for _, tc := range []struct {
		name    string
		sockets Sockets
		from    time.Duration
		samples int
		want    bool
	}{
		{"most samples", sending, start, 11, true},
		{"half of the samples", sending, start, 10, false},
		{"one sample, as in older records", sending, start, 1, false},
		{"during the load", sending, 0, 30, false},
		{"after the wait", sending, start + wait/2, 30, false},
		{"its reader stands still", Sockets{Unsent: 1e6}, start, 20, false},
		{"only retransmissions", Sockets{Unsent: 1e6, Segments: 2, Retransmitted: 2}, start, 20, false},
		{"no backlog", Sockets{Segments: 100}, start, 20, false},
	} {
		h := &history.History{Events: []history.Event{history.NewPhase("settle").When(start)}}
		for i := range time.Duration(tc.samples) {
			leader := []string{"n1", "n3"}[i%2]
			paths := map[Path]Sockets{{From: leader, To: "n2"}: tc.sockets}
			h.Events = append(h.Events, NewBacklog(tc.from+(i+1)*WaitSampleInterval(wait), paths))
		}
		samples, _ := ReadWaitSamples(h, history.NewUnsettled(wait, "").When(start+wait)).CatchingUp(anyPath)
		if got := IsMostOfWait(samples); got != tc.want {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
}

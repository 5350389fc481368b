package fleet

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestWatchesFollowUnlessEtcdIsOverloaded(t *testing.T) {
	for _, tc := range []struct {
		name      string
		endpoints int
		steps     string // a: an answer, t: a timeout, l: a late answer of the member before, .: a second passes
		want      int64
	}{
		{"healthy", 3, "a.a.a", 0},
		{"one member fails", 3, "a.t", 1},
		{"one member fails, and the next answers", 3, "a.ta.a.a.a.a.a", 1},
		{"two members fail, and the third answers", 3, "a.t..t....a", 2},
		{"members fail now and then", 3, "a.ta......ta......ta", 3},
		{"one endpoint", 1, "a.ta......ta", 0},
		{"no member answers", 3, "a" + strings.Repeat(".t", 60), 1},
		{"only late answers", 3, "a" + strings.Repeat(".tl", 60), 1},
		{"every second request times out", 3, strings.Repeat("a.t", 60), 13},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := store{ring: &endpointRing{endpoints: make([]string, tc.endpoints)}}
			for _, step := range tc.steps {
				switch at := s.ring.current(); step {
				case 'a':
					s.ring.recordAnswer(at)
				case 'l':
					s.ring.recordAnswer((at + tc.endpoints - 1) % tc.endpoints)
				case 't':
					s.failOver(at, true)
				default:
					time.Sleep(time.Second)
				}
			}
			if got, _ := s.ring.watchMoves.load(); got != tc.want {
				t.Errorf("%s: got %d moves of the watches, want %d", tc.name, got, tc.want)
			}
		})
	}
}

func TestWatchStaysIfTheRingIsBackAtItsMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := store{ring: &endpointRing{endpoints: make([]string, 2)}}
		closed := make(chan struct{}, 1)
		_, moved := s.ring.watchMoves.load()
		go s.closeAfterMove(t.Context(), &watch{close: func() { closed <- struct{}{} }}, 0, moved)
		s.failOver(0, false)
		s.failOver(1, false)
		s.ring.recordAnswer(0)
		time.Sleep(maxAttemptTimeout)
		if len(closed) > 0 {
			t.Fatal("the watch was closed at the current member")
		}
		s.failOver(0, false)
		synctest.Wait()
		if len(closed) == 0 {
			t.Error("the watch did not follow the next move")
		}
	})
}

package workloads

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// liveLeases counts the leases that were granted by then, and whose client still acts on them or has just renewed them.
func liveLeases(ops []reckon.Op, at, ttl time.Duration) (n int) {
	granted := map[int64]time.Duration{}
	end := map[int64]time.Duration{}
	for _, op := range ops {
		switch op.Verb {
		case history.Grant:
			granted[op.Lease] = op.Due
		case history.KeepAlive:
			end[op.Lease] = op.Due + ttl/3
		case history.Revoke:
			end[op.Lease] = op.Due
		}
	}
	for id, from := range granted {
		if from <= at && at < end[id] {
			n++
		}
	}
	return n
}

func TestThePromisedNumberOfLeasesIsAlive(t *testing.T) {
	for seed := range uint64(30) {
		rng := rand.New(rand.NewPCG(seed, 0))
		count := 1 + rng.IntN(40)
		ttl := time.Duration(2+rng.IntN(9)) * time.Second
		s := setting(1 + rng.IntN(4))
		s.Nodes = []string{"n1", "n2", "n3"}
		s.Sticky = seed%2 == 0
		w := workload(t, "lease", fmt.Sprintf("--leases=%d --lease-ttl=%v", count, ttl))
		var all []reckon.Op
		for client := range s.Clients {
			ops := until(w.Ops(s, client, rng), 15*ttl)
			if !slices.IsSortedFunc(ops, func(a, b reckon.Op) int { return int(a.Due - b.Due) }) {
				t.Errorf("seed %d: the operations of client %d are not in order", seed, client)
			}
			all = append(all, ops...)
		}
		for range 20 {
			at := ttl + time.Duration(rng.Int64N(int64(10*ttl)))
			if got := liveLeases(all, at, ttl); got != count {
				t.Errorf("seed %d, at %v: got %d live leases, want %d", seed, at, got, count)
			}
		}
	}
}

func TestLeasesOfOldRecordsComeInWaves(t *testing.T) {
	l := workload(t, "lease", "--leases=2 --lease-ttl=3s").(*lease)
	l.UseLoadVersion(2)
	s := setting(1)
	s.Nodes = []string{"n1"}
	var got []float64
	for _, op := range until(l.Ops(s, 0, nil), 25*time.Second) {
		if op.Verb == history.Grant {
			got = append(got, op.Due.Seconds())
		}
	}
	if want := []float64{0, 1.5, 10, 11.5, 20, 21.5}; !slices.Equal(got, want) {
		t.Errorf("got grants at %v s, want %v", got, want)
	}
}

package scenario

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
)

const ms = time.Millisecond

func TestCalm(t *testing.T) {
	s := Trial{Seed: 1, Nodes: 3}.Draw()
	s.Timeline = nil
	w, err := s.World()
	require.NoError(t, err)
	defer w.Close()
	require.NoError(t, s.Play(w))
	for _, r := range s.Check(w) {
		if r.Verdict != check.Valid {
			t.Error(r)
		}
	}
	for _, o := range w.History.Ops {
		if o.Error != "" {
			t.Errorf("nothing is wrong, but %v", o)
		}
	}
}

// Honest etcd survives whatever is drawn.
func TestHonestTrials(t *testing.T) {
	for seed := range uint64(40) {
		if w, err := (Trial{Seed: seed}).Run(); err != nil {
			t.Errorf("%v\n%v", err, w)
		}
	}
}

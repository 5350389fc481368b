package scenario

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
)

// A scenario that fails is reduced to the little that it takes.
func TestReduce(t *testing.T) {
	s := Trial{Seed: 1, Defect: etcdmodel.AckBeforeSync, Duration: 2 * time.Second}.Draw()
	h := Shrinker{}
	small, tries, err := h.Reduce(s)
	require.NoError(t, err)
	if small.Finds != invariant.EntryDurable && small.Finds != invariant.CommitDurable {
		t.Errorf("finds %q", small.Finds)
	}
	assert.LessOrEqual(t, len(small.Timeline), 1, "tries %d", tries)
	assert.LessOrEqual(t, len(small.Operations), 2, "tries %d", tries)
	assert.LessOrEqual(t, small.Cluster.Members, 3, "tries %d", tries)
	if _, _, err := h.Reduce(Trial{Seed: 1, Duration: time.Second}.Draw()); !errors.Is(err, errSound) {
		t.Errorf("a sound scenario: %v", err)
	}
	h.Stop = func() bool { return true }
	same, _, err := h.Reduce(s)
	assert.NoError(t, err, "without time")
	assert.Len(t, same.Timeline, len(s.Timeline), "without time")
}

package fleet

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// A tree that another one works on is left alone: the operation fails and says why, and once the
// other is done all is well.
func TestLocked(t *testing.T) {
	c := newCluster(t, 1)
	root := c.root("data")
	c.worker(Worker{Node: "n1", Roots: []string{root}, Lease: 6 * time.Second}) // it waits that long for a lock
	unlock, err := lockRoot(t.Context(), root, time.Second)
	require.NoError(t, err)
	spec := kibishii.Spec{Levels: 1, Files: 2, Length: 1024, BlockSize: 1024, Pass: 1}
	op, err := c.caller().Do(t.Context(), Command{Cmd: kibishii.CmdGenerate, Spec: spec})
	if assert.NoError(t, err, "on a locked tree") {
		assert.Equal(t, Failed, op.Status, "on a locked tree")
		if assert.Len(t, op.Nodes, 1, "on a locked tree") {
			if assert.NotNil(t, op.Nodes[0].Result, "on a locked tree") {
				assert.Contains(t, op.Nodes[0].Result.Error, "another process still works on it", "on a locked tree")
			}
		}
	}
	unlock()
	op, err = c.caller().Do(t.Context(), Command{Cmd: kibishii.CmdGenerate, Spec: spec})
	assert.NoError(t, err, "on a free tree")
	assert.Equal(t, Success, op.Status, "on a free tree")
}

// Who waits for a tree gets it as soon as it is free, and not after its time is up.
func TestLockIsWaitedFor(t *testing.T) {
	root := t.TempDir()
	unlock, err := lockRoot(t.Context(), root, time.Second)
	require.NoError(t, err)
	over, cancel := context.WithCancelCause(t.Context())
	why := errors.New("over")
	cancel(why)
	if _, err := lockRoot(over, root, time.Hour); !errors.Is(err, why) {
		t.Errorf("waits beyond its time: %v", err)
	}
	got := make(chan error)
	go func() {
		again, err := lockRoot(t.Context(), root, time.Hour)
		if err == nil {
			again()
		}
		got <- err
	}()
	unlock()
	if err := <-got; err != nil {
		t.Error(err)
	}
}

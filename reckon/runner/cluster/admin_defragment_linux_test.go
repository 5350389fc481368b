package cluster

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// stalled is a store that answers nothing before a moment, and then counts its defragmentations.
type stalled struct {
	dead
	administered
	until time.Time
	times atomic.Int32
}

var _ admin.System = (*stalled)(nil)

func (s *stalled) Defragmented(ctx context.Context, _ reckon.Member, _ reckon.Dial) (int, bool, error) {
	select {
	case <-time.After(time.Until(s.until)):
		return int(s.times.Load()), false, nil
	case <-ctx.Done():
		return 0, false, ctx.Err()
	}
}

var _ admin.Compactor = (*stalled)(nil)

func (s *stalled) Defragment(context.Context, reckon.Member, reckon.Dial) error {
	s.times.Add(1)
	return nil
}

func (*stalled) Space(context.Context, reckon.Member, reckon.Dial) (admin.Space, error) {
	return admin.Space{}, nil
}

func TestDefragmentationWaitsForASlowMemberAsLongAsTheStepMayTake(t *testing.T) {
	o := operate(t, "n2")
	synctest.Test(t, func(t *testing.T) {
		defragment := func(stall time.Duration) (undoFunc, error) {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			store := &stalled{until: time.Now().Add(stall)}
			o.System = store
			_, heal, err := task{o, unseen{}, o.member("n2")}.defragment(ctx, store)
			return heal, err
		}
		heal, err := defragment(3 * time.Second)
		require.NoError(t, err)
		require.NoError(t, heal(t.Context()))

		_, err = defragment(time.Minute)
		require.ErrorIs(t, err, context.DeadlineExceeded)
	})
}

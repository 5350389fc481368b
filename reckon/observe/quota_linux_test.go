package observe

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/external"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/runner/conductor"
)

// The member has room for 8000 bytes, and a write of 3000 that no poll shows yet may have used most of that.
func TestWriteWithoutRoom(t *testing.T) {
	for name, tc := range map[string]struct {
		preloading bool
		bytes      int
		want       error // context.Canceled if it waits
	}{
		"fits":                      {false, 500, nil},
		"the load stops":            {false, 3000, errReadOnly},
		"the preload waits":         {true, 3000, context.Canceled},
		"the preload can never fit": {true, 5000, errReadOnly},
	} {
		s := recordedStay(&memoryRecord{})
		var cause error
		s.aborter = &conductor.Aborter{Abort: func(why error) { cause = why }}
		s.preloading.Store(tc.preloading)
		s.checkFitness("n1", external.Vitals{Quota: 10_000}, 0)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		done, err := s.admitWrite(ctx, 3000)
		require.NoError(t, err)
		done(history.OK)
		_, err = s.admitWrite(ctx, tc.bytes)
		stops := errors.Is(tc.want, errReadOnly)
		assert.ErrorIs(t, err, tc.want, name)
		assert.Equal(t, stops, cause != nil, name)
	}
}

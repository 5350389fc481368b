package reckon_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
)

func TestFlagsMoveAndResizeAFaultsWindow(t *testing.T) {
	const s = time.Second
	for _, tc := range []struct {
		name                 string
		at, length           *time.Duration
		to, wantFrom, wantTo time.Duration
	}{
		{"no flag", nil, nil, 20 * s, 10 * s, 20 * s},
		{"moved", new(2 * s), nil, 20 * s, 2 * s, 12 * s},
		{"moved, and ends with the load", new(2 * s), nil, 30 * s, 2 * s, 30 * s},
		{"resized", nil, new(3 * s), 20 * s, 10 * s, 13 * s},
		{"both", new(2 * s), new(3 * s), 30 * s, 2 * s, 5 * s},
	} {
		from, to := reckon.Setting{Duration: 30 * s, FaultAt: tc.at, FaultFor: tc.length}.Window(10*s, tc.to)
		assert.Equal(t, tc.wantFrom, from, tc.name)
		assert.Equal(t, tc.wantTo, to, tc.name)
	}
}

package testbed

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
)

// asked is a backend that is asked what it dropped.
type asked struct {
	backend
	live int // how often by someone who waited for the answer
}

func (a *asked) Drops(ctx context.Context) ([]link.Drop, uint64, error) {
	if ctx.Err() == nil {
		a.live++
	}
	return nil, 0, ctx.Err()
}

// The last packets of a run are marked as its first are, though by then the run is over.
func TestTheLastDropsAreAskedFor(t *testing.T) {
	links, err := link.NewNet(t.Context(), still{}, nil)
	require.NoError(t, err)
	fabric := &asked{}
	k := &capture.Capture{}
	config := testConfig(t)
	config.Clock = clock.NewMonotonic(clock.Epoch())
	config.Packets = new(capture.Set)
	b := New(t.Context(), config)
	b.Fabric, b.captured = Fabric{backend: fabric}, k
	b.Packets.Add(k, links)
	b.Stop()
	b.Packets.ReportDrops(b.life, b.Fabric.dropReporter())
	err = b.EndCapture()
	if assert.NoError(t, err) {
		assert.Equal(t, 2, fabric.live)
	}
}

// still is a fabric that does nothing.
type still struct{ link.Fabric }

func (still) Apply(context.Context, link.Matrix) error { return nil }

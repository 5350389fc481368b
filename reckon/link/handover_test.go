package link

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A logFabric notes each change.
type logFabric struct {
	Fabric
	changes []Matrix
}

func (f *logFabric) Apply(_ context.Context, m Matrix) error {
	f.changes = append(f.changes, m)
	return nil
}

func TestAHandoverChangesAPathOnlyOnce(t *testing.T) {
	kept := Path{From: "a", To: "b"}
	left := Path{From: "a", To: "c"}
	first := Shape{Rate: 200_000}
	second := Shape{Delay: time.Second}
	fabric := new(logFabric)
	n, err := NewNet(t.Context(), fabric, Matrix{})
	require.NoError(t, err)
	heal, err := n.Degrade(t.Context(), Matrix{kept: first, left: first})
	require.NoError(t, err)
	fabric.changes = nil

	var h Handover
	healErr := heal(h.Begin(t.Context()))
	_, err = n.Degrade(t.Context(), Matrix{kept: second})
	require.NoError(t, errors.Join(healErr, err, h.Finish(t.Context())))
	if want := []Matrix{{kept: second}, {left: {}}}; !slices.EqualFunc(fabric.changes, want, maps.Equal) {
		t.Errorf("got the changes %v, want %v", fabric.changes, want)
	}
}

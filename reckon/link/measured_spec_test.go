package link_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
)

// A scenario file holds its links as text, also if their delays were measured.
func TestMeasuredDelaysCanBeReadBack(t *testing.T) {
	d, mean, jitter, err := readParts(strings.NewReader("10\n20\n40\n"))
	require.NoError(t, err)
	want := link.Shape{Delay: mean, Jitter: jitter, Distribution: d, Loss: 0.01}
	if got, err := link.ParseShape(strings.Fields(want.Spec())); err != nil || got != want {
		t.Errorf("got %v (%v), want %v", got, err, want)
	}
}

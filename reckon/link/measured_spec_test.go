package link_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
)

// A scenario file holds its links as text, also if their delays were measured.
func TestMeasuredDelaysCanBeReadBack(t *testing.T) {
	d, mean, jitter, err := readParts(strings.NewReader("10\n20\n40\n"))
	require.NoError(t, err)
	want := link.Shape{Delay: mean, Jitter: jitter, Distribution: d, Loss: 0.01}
	got, err := link.ParseShape(strings.Fields(want.Spec()))
	assert.NoError(t, err)
	assert.Equal(t, want, got)
}

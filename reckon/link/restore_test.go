package link

import (
	"encoding/json"
	"maps"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func storedShapes() []Shape {
	const ms = time.Millisecond
	return []Shape{
		{}, {Cut: true}, {Delay: 35500 * time.Microsecond}, {Loss: 0.05}, {Rate: 250_000}, {Rate: 800}, {MTU: 1400},
		{Delay: 20 * ms, Jitter: 2 * ms, Loss: 0.25, Rate: 1_500_000},
		{Delay: 20 * ms, Jitter: 2 * ms, Distribution: Pareto, Correlation: Correlation{Jitter: 0.25}},
		{Delay: ms, Loss: 0.5, Duplicate: 0.25, Corrupt: 0.125, Reorder: 0.75, Correlation: Correlation{Loss: 0.25}},
		{Burst: Burst{P: 0.25, R: 0.5, Bad: 1}}, {Loss: 0.25, Burst: Burst{P: 0.25, R: 0.5, Bad: 0.75, Good: 0.125}},
	}
}

func TestShapesAreReadFromTheirText(t *testing.T) {
	for _, want := range storedShapes() {
		got, err := ShapeOfText(want.String(), Uniform)
		assert.NoError(t, err, "%s", want)
		assert.Equal(t, want, got, "%s", want)
	}
	for _, text := range []string{"", "fast", "20ms, loss", "loss 200%", "20ms ±2ms trace", "rate 1 parsec"} {
		if got, err := ShapeOfText(text, Uniform); err == nil {
			t.Errorf("%q: got %#v, want an error", text, got)
		}
	}
}

func TestGroupsKeepWhatTextRounds(t *testing.T) {
	want := Matrix{
		{From: "n1", To: "n2"}: {Loss: 0.0123456, Rate: 1_234_567},
		{From: "n2", To: "n1"}: {Loss: 0.0123457, Rate: 1_234_567},
		{From: "c1", To: "n1"}: {Loss: 0.0123456, Rate: 1_234_567},
	}
	var groups []Group
	text, err := json.Marshal(want.Groups())
	if err == nil {
		err = json.Unmarshal(text, &groups)
	}
	got := MatrixOf(groups)
	assert.NoError(t, err, "%s; want two groups of %v", text, want)
	assert.Len(t, groups, 2, "%s; want two groups of %v", text, want)
	assert.True(t, maps.Equal(got, want), "got %s and %v, want two groups of %v", text, err, want)
}

func FuzzShapeOfText(f *testing.F) {
	for _, s := range storedShapes() {
		f.Add(s.String())
	}
	f.Fuzz(func(t *testing.T, text string) {
		if s, err := ShapeOfText(text, Uniform); err == nil && s.String() != text {
			t.Errorf("%q was read as %q", text, s)
		}
	})
}

package link_test

import (
	"cmp"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

// What is recorded of an overlay path by path is what its text says, by which old records are read.
func TestLayersSayWhatTheTextSays(t *testing.T) {
	m := link.Cut([]string{"n1"}, []string{"n2", "n10"})
	m[link.Path{From: "c1", To: "n3"}] = link.Shape{Delay: 20 * time.Millisecond, Jitter: 2 * time.Millisecond, Loss: 0.3}
	m[link.Path{From: "n3", To: "c1"}] = link.Shape{Loss: 0.1}
	m[link.Path{From: "n3", To: "n4"}] = link.Shape{Rate: 2_500_000, MTU: 1200, Burst: link.Burst{P: 0.1, R: 0.5, Bad: 1}}
	m[link.Path{From: "n4", To: "n3"}] = link.Shape{Delay: 1500 * time.Microsecond, Duplicate: 0.1, Rate: 64_000}
	line, err := json.Marshal(map[string]string{"kind": "degraded", "detail": m.String()})
	require.NoError(t, err)
	var old history.Event
	require.NoError(t, json.Unmarshal(line, &old))
	got := old.Overlay
	slices.SortFunc(got, func(a, b history.Layer) int {
		return cmp.Or(link.CompareHosts(a.From, b.From), link.CompareHosts(a.To, b.To))
	})
	want := m.Layers()
	burst := &want[slices.IndexFunc(want, func(l history.Layer) bool { return l.From == "n3" && l.To == "n4" })]
	if got := burst.Loss; got < 0.166 || got > 0.167 {
		t.Errorf("loss in bursts: got %v, want 1/6", got)
	}
	burst.Loss = 0 // it is not read from the text
	assert.Len(t, want, 8, "read of the text %+v\nrecorded %+v", got, want)
	assert.True(t, slices.Equal(got, want), "read of the text %+v\nrecorded %+v", got, want)
}

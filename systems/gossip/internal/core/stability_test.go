package core

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

func TestHorizon(t *testing.T) {
	live := []uint64{1, 2}
	for name, c := range map[string]struct {
		views map[uint64]stabilityView
		want  uint64
	}{
		"the least column of all":  {map[uint64]stabilityView{1: {Row: stabilityRow{1: 9, 2: 5}}, 2: {Row: stabilityRow{1: 4, 2: 8}}}, 4},
		"a member is not known":    {map[uint64]stabilityView{1: {Row: stabilityRow{1: 9, 2: 5}}}, 0},
		"a column is missing":      {map[uint64]stabilityView{1: {Row: stabilityRow{1: 9, 2: 5}}, 2: {Row: stabilityRow{2: 8}}}, 0},
		"one has forgotten more":   {map[uint64]stabilityView{1: {Row: stabilityRow{1: 9, 2: 5}}, 2: {Row: stabilityRow{1: 4, 2: 8}, Forgotten: 7}}, 0},
		"a barrier is not covered": {map[uint64]stabilityView{1: {Row: stabilityRow{1: 9, 2: 5}, Barrier: 5}, 2: {Row: stabilityRow{1: 4, 2: 8}}}, 0},
		"a barrier is covered":     {map[uint64]stabilityView{1: {Row: stabilityRow{1: 9, 2: 5}, Barrier: 4}, 2: {Row: stabilityRow{1: 4, 2: 8}}}, 4},
	} {
		if got := stabilityHorizon(1, live, c.views); uint64(got) != c.want {
			t.Errorf("%s: got %d, want %d", name, uint64(got), c.want)
		}
	}
}

func TestViewsDoNotFall(t *testing.T) {
	old := stabilityView{Row: stabilityRow{1: 9, 2: 5}, Barrier: 3}
	v := stabilityView{Row: stabilityRow{1: 4, 2: 8}, Barrier: 2, Forgotten: 7, At: start{ID: 1, N: 2, Seq: 3}}
	got := v.After(old)
	want := stabilityView{Row: stabilityRow{1: 9, 2: 8}, Barrier: 3, Forgotten: 7, At: v.At}
	assert.Equal(t, want, got)
	assert.Equal(t, Stamp(4), v.Row[1])
	r := codec.NewReader(got.Append(nil, []uint64{2, 1, 3}))
	read := readStability(r)
	assert.NoError(t, r.End())
	assert.Equal(t, want, read)
}

package core

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
)

func TestLost(t *testing.T) {
	own := []start{{ID: 12, N: 2, Seq: 10}, {ID: 13, N: 3, Seq: 20}}
	for name, c := range map[string]struct {
		seen []start
		want bool
	}{
		"nothing":                       {nil, false},
		"as far as it is":               {[]start{{13, 3, 25}}, false},
		"further":                       {[]start{{13, 3, 26}}, true},
		"an earlier start":              {[]start{{12, 2, 20}}, false},
		"further in an earlier start":   {[]start{{12, 2, 21}}, true},
		"a start that it forgot":        {[]start{{11, 1, 99}}, false},
		"a start that its disk lacks":   {[]start{{13, 3, 25}, {14, 4, 1}}, true},
		"a start of another disk":       {[]start{{77, 2, 1}}, true},
		"a member that told of nothing": {[]start{{}}, false},
	} {
		if got := hasLostData(own, 25, c.seen); got != c.want {
			t.Errorf("%s: lost %v, want %v", name, got, c.want)
		}
	}
}

func TestSeenKeepsTheFurthestOfTheLastStarts(t *testing.T) {
	s := newStart()
	for n := uint64(1); n <= maxStartsKept+2; n++ {
		s.See(1, start{n, n, 10})
	}
	s.See(1, start{5, 5, 7})
	s.See(1, start{5, 5, 12})
	s.Load(2, start{9, 1, 1})
	var saved []uint64
	s.Save(func(id uint64, at start) { saved = append(saved, id) })
	if want := []uint64{1, 1, 1, 1, 1, 1}; !reflect.DeepEqual(saved, want) {
		t.Errorf("saved %v, want %v", saved, want)
	}
	s.Save(func(uint64, start) { t.Error("saved twice") })
	kept := s.Of(1)
	if assert.Len(t, kept, maxStartsKept) {
		assert.Equal(t, uint64(3), kept[0].ID)
		assert.Equal(t, start{5, 5, 12}, kept[2])
	}
	b := appendStarts(nil, []uint64{1, 2, 3}, s.Of)
	r := codec.NewReader(b)
	got := readStarts(r)
	want := map[uint64][]start{1: s.Of(1), 2: s.Of(2)}
	assert.NoError(t, r.End())
	assert.Equal(t, want, got)
}

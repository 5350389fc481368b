package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// TestAgreed: the median of all clocks counts once the own one is too far from it.
func TestAgreed(t *testing.T) {
	const hour = 3_600_000
	for name, c := range map[string]struct {
		own    uint64
		others []uint64
		last   uint64
		want   uint64
	}{
		"nobody else":                           {own: 5 * hour, want: 5 * hour},
		"close enough":                          {own: 2*hour + 400, others: []uint64{2 * hour, 2 * hour}, want: 2*hour + 400},
		"ahead of two":                          {own: 3 * hour, others: []uint64{2 * hour, 2 * hour}, want: 2 * hour},
		"behind two":                            {own: hour, others: []uint64{2 * hour, 2 * hour}, want: 2 * hour},
		"one of the others is wrong":            {own: 2 * hour, others: []uint64{2 * hour, 9 * hour}, want: 2 * hour},
		"ahead of one":                          {own: 3 * hour, others: []uint64{2 * hour}, want: 2 * hour},
		"behind one":                            {own: 2 * hour, others: []uint64{3 * hour}, want: 2 * hour},
		"behind one, and what was stamped":      {own: 2 * hour, others: []uint64{3 * hour}, last: 3 * hour, want: 3 * hour},
		"behind two of three":                   {own: hour, others: []uint64{2 * hour, 3 * hour, 4 * hour}, want: 2 * hour},
		"a clock in the middle, of four clocks": {own: 2 * hour, others: []uint64{hour, 3 * hour, 4 * hour}, want: 2 * hour},
	} {
		clocks := clocks{Most: 500 * time.Millisecond}
		for i, at := range c.others {
			clocks.Heard(uint64(i), at, time.Second, time.Second) // when the monotonic clock shows one
		}
		clocks.Heard(99, 77*hour, 0, time.Second) // too slow an answer
		clocks.Heard(98, 88*hour, time.Second, time.Second)
		clocks.Forget(98)
		got, off := clocks.Agreed(c.own+1000, 2*time.Second, stampOf(c.last))
		assert.Equal(t, c.want+1000, got, "%s: %d", name, c.want+1000)
		assert.False(t, off != time.Duration(int64(c.own-c.want))*time.Millisecond && got != c.own+1000,
			"%s: %d, ahead by %v, want %d", name, got, off, c.want+1000)
	}
}

package seed_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

func TestRange(t *testing.T) {
	first, last, ok := seed.Range("3..18446744073709551615")
	assert.Equal(t, uint64(3), first)
	assert.Equal(t, uint64(1<<64-1), last)
	assert.True(t, ok)
	for _, text := range []string{"", "5", "5..", "..5", "5..4", "-1..4", "1..2..3", "1..18446744073709551616"} {
		if _, _, ok := seed.Range(text); ok {
			t.Errorf("%q is accepted", text)
		}
	}
}

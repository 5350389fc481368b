package simplify

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Minimize finds a set from which nothing can be left out, with few questions.
func TestMinimize(t *testing.T) {
	for _, needed := range [][]int{{}, {0}, {99}, {3, 50, 51}, {0, 1, 2, 3, 4, 5, 6, 7}} {
		asked := 0
		var got []int
		Minimize(100, func(keep []int) bool {
			asked++
			for _, n := range needed {
				if !slices.Contains(keep, n) {
					return false
				}
			}
			got = keep
			return true
		})
		assert.True(t, slices.Equal(got, needed), "got %v with %d questions, want %v", got, asked, needed)
		assert.LessOrEqual(t, asked, 200, "%v", needed)
	}
}

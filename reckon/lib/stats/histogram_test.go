package stats

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestBucketQuantile(t *testing.T) {
	h := []Bucket{{math.Inf(1), 100}, {1, 10}}
	q, ok := BucketQuantile(h, 0.99)
	assert.True(t, ok, "p99 = %v, %v; all that is known is that it is beyond 1", q, ok)
	assert.Equal(t, 1.0, q, "p99 = %v, %v; all that is known is that it is beyond 1", q, ok)
	q, ok = BucketQuantile(h, 0.05)
	assert.True(t, ok, "want half of the first bucket")
	assert.Equal(t, 0.5, q, "want half of the first bucket")
	if _, ok := BucketQuantile([]Bucket{{1, 0}, {math.Inf(1), 0}}, 0.5); ok {
		t.Error("a histogram without observations has a median")
	}
}

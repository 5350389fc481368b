package stats

import (
	"math"
	"testing"
)

func TestBucketQuantile(t *testing.T) {
	h := []Bucket{{math.Inf(1), 100}, {1, 10}}
	if q, ok := BucketQuantile(h, 0.99); !ok || q != 1 {
		t.Errorf("p99 = %v, %v; all that is known is that it is beyond 1", q, ok)
	}
	if q, ok := BucketQuantile(h, 0.05); !ok || q != 0.5 {
		t.Errorf("p5 = %v, %v; want half of the first bucket", q, ok)
	}
	if _, ok := BucketQuantile([]Bucket{{1, 0}, {math.Inf(1), 0}}, 0.5); ok {
		t.Error("a histogram without observations has a median")
	}
}

package flushtime

import (
	"slices"
	"testing"
)

func TestBucketsAreReadInEveryFormOfTheTextFormat(t *testing.T) {
	want := []bucketLine{{le: "0.5", count: 1200}}
	for _, line := range []string{
		`x_bucket{le="0.5"} 1200`,
		`x_bucket{le="0.5",} 1.2e+03 1736467200000`,
		`  x_bucket { To = "a" , le = "0.5" }	1200 `,
		`x_bucket{file="1",le="0.5",pod="a}b"} 1200`,
		`x_bucket{note="a \",le=\"9\"",le="0.5"} 1200`,
		`x_bucket{"k8s.pod.name"="a",le="0.5"} 1200`,
		"x_bucket:rate5m{le=\"0.5\"} 0.2\nx_bucket{le=\"0.5\"} 1200",
		"x_bucket_total 7\n# x_bucket\nx_bucket{le=\"0.5\"} 1200\nx_count 1200",
	} {
		got, err := readBuckets(line, "x_bucket")
		if err != nil {
			t.Errorf("%s: %v", line, err)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", line, got, want)
		}
	}
}

func TestDamagedBucketsAreRefused(t *testing.T) {
	for _, line := range []string{
		`x_bucket 12`, `x_bucket{file="1"} 12`, `x_bucket{le="0.5"}`, `x_bucket{le="0.5"} 1,200`, `x_bucket{le=0.5} 12`,
	} {
		if got, err := readBuckets(line, "x_bucket"); err == nil {
			t.Errorf("%s: got %v, want an error", line, got)
		}
	}
}

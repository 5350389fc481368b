package apprecord

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestPeriodsCoveredSeveralTimes(t *testing.T) {
	periods := []history.Span{
		{From: 0, To: 4}, {From: 2, To: 6}, {From: 3, To: 5}, {From: 6, To: 8}, {From: 7, To: 12}, {From: 9, To: 10},
	}
	for n, want := range map[int][]history.Span{2: {{From: 2, To: 5}, {From: 7, To: 8}}, 3: {{From: 3, To: 4}}} {
		if got := CoveredBy(n, periods, history.Span{From: 1, To: 9}); !slices.Equal(got, want) {
			t.Errorf("%d times: got %v, want %v", n, got, want)
		}
	}
}

package summary

import (
	"reflect"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestKeepNumbersKeepsAMeasureThatThisProgramLacks(t *testing.T) {
	want := []results.WorkloadValue{{Name: "late entries", Value: new(3.0)}}
	r := Record{Stored: results.Summary{WorkloadValues: want}}
	var s results.Summary
	r.KeepNumbers(&s)
	if !reflect.DeepEqual(s.WorkloadValues, want) {
		t.Errorf("got %v, want %v", s.WorkloadValues, want)
	}
}

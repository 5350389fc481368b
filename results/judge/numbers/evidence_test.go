package numbers

import (
	"reflect"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// In an outage from 10 to 15 s, n1 answers and fails again, n2 fails and then answers, and n3 answers only at its end.
func TestProbed(t *testing.T) {
	h := &history.History{}
	probe := func(via string, call float64, outcome history.Outcome) {
		at := duration(call)
		h.Ops = append(h.Ops, history.Op{Stage: history.Probing, Via: via, Call: at, Return: at + time.Second/8, Outcome: outcome})
	}
	probe("n3", 9, history.OK)
	probe("n1", 10.5, history.OK)
	probe("n2", 11, history.Failed)
	probe("n2", 12, history.OK)
	probe("n1", 13, history.Failed)
	probe("n3", 14.5, history.OK)
	d := results.Downtime{From: 10, Length: 5000}
	want := &results.Answering{Members: []string{"n2"}, Failed: []string{"n1"}, From: 12.125}
	if got := NewReading(h, Info{}).Probed(d); !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
	if got := NewReading(h, Info{LocalReads: true}).Probed(d); got != nil {
		t.Errorf("reads of a member's own state show service: %+v", got)
	}
}

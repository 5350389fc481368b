package preview_test

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

func TestJitterBeyondNetemIsFoundInEveryPlace(t *testing.T) {
	for jitter, wantErr := range map[string]bool{"2147ms": false, "2148ms": true} {
		line := "delay 3s " + jitter
		for fault, flags := range map[string]plan.Flags{
			"none":       {"netem": {"delay 10ms " + jitter + " distribution normal"}},
			"shape":      {"fault-netem": {line}, "fault-between": {"n1,n3"}},
			"slow-link":  {"fault-latency": {"3s"}, "fault-jitter": {jitter}},
			"flaky-link": {"fault-netem": {line + " distribution normal"}},
			"timeline":   {"faults": {`leader at=1s for=1s; lossy at=5s for=1s netem="` + line + `"`}},
		} {
			p, err := plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: fault}, flags)
			if err != nil {
				t.Errorf("%s: %v", fault, err)
			} else if err := preview.CheckNetem(p); (err != nil) != wantErr {
				t.Errorf("%s with %s: got %v, want an error: %t", fault, jitter, err, wantErr)
			}
		}
	}
}

package app

import (
	"testing"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/workloads"
)

// Beside another workload, a check gets only the operations on the keys that it owns.
func TestChecksOwnTheKeysOfTheLightLoad(t *testing.T) {
	a := &workload{Uniform: workloads.BindUniform(pflag.NewFlagSet("app", pflag.ContinueOnError))}
	s := reckon.Setting{Historian: true, Revisions: reckon.GlobalRevisions}
	owners := 0
	for _, c := range a.Checks(s) {
		if c.OwnsKey == nil {
			continue
		}
		owners++
		for op := range a.Final(s) {
			if !c.OwnsKey(op.Key) {
				t.Fatalf("%s does not own %s, which the light load reads", c.Name, op.Key)
			}
		}
		if c.OwnsKey("7") {
			t.Errorf("%s owns a key of uniform", c.Name)
		}
	}
	if owners != 2 {
		t.Errorf("got %d checks that own keys, want durable and linearizable", owners)
	}
}

package validity

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Only a client program may leave out the value of a read, and only if the read succeeded.
func TestReadsWithoutAValue(t *testing.T) {
	for _, tc := range []struct {
		name, program string
		op            history.Op
		want          bool
	}{
		{"a program's read", "client.py", history.Op{Kind: history.Read, Outcome: history.OK}, true},
		{"reckon's own read", "", history.Op{Kind: history.Read, Outcome: history.OK}, false},
		{"a write", "client.py", history.Op{Kind: history.Write, Outcome: history.OK}, false},
		{"a failed read", "client.py", history.Op{Kind: history.Read, Outcome: history.Failed, Error: "timeout"}, false},
	} {
		r := asked(nil)
		r.plan.Options.ClientCmd = tc.program
		tc.op.Unobserved = true
		if got := r.checkOpOutcome(&tc.op); got != tc.want {
			t.Errorf("%s: got accepted = %t, want %t", tc.name, got, tc.want)
		}
	}
}

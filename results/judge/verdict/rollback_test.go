package verdict

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// A write is acknowledged at revision 9, and a read is then answered at revision 5.
func TestOnlyALowerLinearizableAnswerIsARollback(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(*history.Op, *numbers.Info)
		want   bool
	}{
		"as it is":             {func(*history.Op, *numbers.Info) {}, true},
		"the same revision":    {func(o *history.Op, _ *numbers.Info) { o.Store = 9 }, false},
		"no revision":          {func(o *history.Op, _ *numbers.Info) { o.Store = 0 }, false},
		"concurrent":           {func(o *history.Op, _ *numbers.Info) { o.Call = 20 }, false},
		"serializable":         {func(o *history.Op, _ *numbers.Info) { o.Serializable = true }, false},
		"a keep-alive":         {func(o *history.Op, _ *numbers.Info) { o.Verb = history.KeepAlive }, false},
		"--reads serializable": {func(_ *history.Op, in *numbers.Info) { in.LocalReads = true }, false},
		"and a write": {
			func(o *history.Op, in *numbers.Info) {
				o.Kind = history.Write
				in.LocalReads = true
			}, true,
		},
		"reckon's own cluster": {func(_ *history.Op, in *numbers.Info) { in.Elsewhere = false }, false},
	} {
		ops := []history.Op{
			{Kind: history.Write, Outcome: history.OK, Call: 10, Return: 20, Store: 9},
			{Kind: history.Read, Outcome: history.OK, Call: 30, Return: 40, Store: 5},
		}
		info := numbers.Info{Elsewhere: true}
		tc.change(&ops[1], &info)
		r := reading{numbers.NewReading(&history.History{Ops: ops}, info)}
		if got := r.wasRolledBack(); got != tc.want {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}

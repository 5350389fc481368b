package compare

import (
	"io"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
)

func TestFaultsFlagReplacesOnlyTheFifthArgument(t *testing.T) {
	const accepted = "--repeats 0" // the next error after the number of arguments
	for args, want := range map[string]string{
		"etcd etcd simple uniform":                          "and got 4",
		"etcd etcd simple --faults leader":                  "and got 3",
		"etcd etcd simple uniform --faults leader":          accepted,
		"etcd etcd simple uniform timeline --faults leader": accepted,
	} {
		cmd := New("", simulate.Plans{})
		cmd.SetOut(io.Discard)
		cmd.SetErr(io.Discard)
		cmd.SetArgs(strings.Fields("--run --repeats 0 " + args))
		if err := cmd.Execute(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("compare --run %s: got %v, want an error with %q", args, err, want)
		}
	}
}

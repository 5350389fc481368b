package compare

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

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
		err := cmd.Execute()
		assert.ErrorContains(t, err, want, "compare --run %s", args)
	}
}

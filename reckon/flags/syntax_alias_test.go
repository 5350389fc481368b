package flags

import (
	"maps"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"
)

func TestOnlyTypedAliasesAreRemembered(t *testing.T) {
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	fs.Int("number-nodes", 3, "")
	fs.Int("number-clients", 1, "")
	AddAliases(fs)
	require.NoError(t, fs.Parse([]string{"--nodes=5", "--number-clients=2"}))
	if got, want := AliasesIn(fs), (TypedAliases{"number-nodes": "nodes"}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestTheFirstAliasOfAFlagWins(t *testing.T) {
	first := TypedAliases{"failure-timeout": "election-timeout"}
	both := first.With(TypedAliases{"failure-timeout": "failure_timeout", "number-nodes": "nodes"})
	for flag, want := range map[string]string{"failure-timeout": "election-timeout", "number-nodes": "nodes", "rate": "rate"} {
		if got := both.Name(flag); got != want {
			t.Errorf("%s: got %s, want %s", flag, got, want)
		}
	}
	if len(first) != 1 {
		t.Errorf("With changed its receiver to %v", first)
	}
}

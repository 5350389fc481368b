package flags

import (
	"maps"
	"testing"

	"github.com/spf13/pflag"
)

func TestOnlyTypedAliasesAreRemembered(t *testing.T) {
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	fs.Int("number-nodes", 3, "")
	fs.Int("number-clients", 1, "")
	AddAliases(fs)
	if err := fs.Parse([]string{"--nodes=5", "--number-clients=2"}); err != nil {
		t.Fatal(err)
	}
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

package etcdserver

import (
	"flag"
	"fmt"
	"io"
	"strings"
	"testing"

	"go.etcd.io/etcd/server/v3/embed"

	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/systems"
)

// builtIn returns the server's own flags.
func builtIn() *flag.FlagSet {
	fs := flag.NewFlagSet("etcd", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	embed.NewConfig().AddFlags(fs)
	return fs
}

// The list by which runs are planned has every flag of the server, and the type of its value.
func TestFlagsAreTheServers(t *testing.T) {
	const file = "../etcd/flags.txt"
	var want strings.Builder
	builtIn().VisitAll(func(f *flag.Flag) {
		_, kind, _ := strings.Cut(fmt.Sprintf("%T", f.Value), ".")
		fmt.Fprintln(&want, f.Name, strings.TrimSuffix(kind, "Value"))
	})
	golden.Check(t, file, want.String())
}

// A value passes the plan if, and only if, the server's own flag takes it.
func TestValuesAreTriedAsByTheServer(t *testing.T) {
	values := []string{
		"", "x", "true", "0", "-1", "7", "5000000000", "99999999999999999999", "1.5", "3s", "*", "a,b,a",
		"http://127.0.0.1:2379", "http://127.0.0.1", "ftp://127.0.0.1:1", "LeaseCheckpoint=true", "NoSuch=true", "AllAlpha=1",
	}
	builtIn().VisitAll(func(f *flag.Flag) {
		for _, v := range values {
			ours := systems.BuiltInFlags().Set(f.Name, v)
			theirs := builtIn().Set(f.Name, v)
			if (ours == nil) != (theirs == nil) {
				t.Errorf("--%s=%s: the plan says %v, the server %v", f.Name, v, ours, theirs)
			}
		}
	})
}

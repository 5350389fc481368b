package command

import (
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/results"
)

// A flag is parsed once and given to every registration that understands it, so it must mean the same to
// all.
func TestFlagsOfOneNameMeanTheSame(t *testing.T) {
	first := map[string]*pflag.Flag{}
	see := func(who string, fs *pflag.FlagSet) {
		fs.VisitAll(func(f *pflag.Flag) {
			g, ok := first[f.Name]
			if !ok {
				first[f.Name] = f
				return
			}
			assert.Equal(t, g.DefValue, f.DefValue, "%s: %s", who, f.Name)
			assert.Equal(t, g.Usage, f.Usage, "%s: %s", who, f.Name)
			assert.Equal(t, g.Value.Type(), f.Value.Type(), "%s: %s", who, f.Name)
		})
	}
	see("every run", plan.OptionFlags())
	for _, w := range cli.AllRegistrations() {
		see(w.Kind+" "+w.Name, w.Flags)
	}
}

func TestRegistrationsAreDocumented(t *testing.T) {
	if len(cli.AllRegistrations()) == 0 {
		t.Fatal("no words")
	}
	for _, w := range cli.AllRegistrations() {
		assert.NotEmpty(t, w.Doc, "%s %s: doc %q: want one sentence without a full stop", w.Kind, w.Name, w.Doc)
		assert.False(t, strings.HasSuffix(w.Doc, "."),
			"%s %s: doc %q: want one sentence without a full stop", w.Kind, w.Name, w.Doc)
	}
}

// The command line that a report shows makes the same plan again.
func TestCommandLineMakesTheSamePlan(t *testing.T) {
	args := plan.Args{System: "etcd", Topology: "wan", Workload: "uniform", Fault: "leader"}
	p, err := plan.New(args, plan.Flags{"link-loss": {"0.5"}, "etcd-flag": {"snapshot-count=100", "max-wals=3"}, "duration": {"90s"}})
	require.NoError(t, err)
	want := "reckon etcd wan uniform leader --duration=1m30s --etcd-flag=snapshot-count=100 --etcd-flag=max-wals=3 --link-loss=0.5 --seed=1"
	if got := results.CommandLine(p); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// A plan says where the load exceeds a link, and nothing where it does not.
func TestCrowdedLinks(t *testing.T) {
	for _, c := range []struct{ payload, rate, want string }{
		{"100000", "100mbit", ""},
		{"1000000", "100mbit", "carries 100 Mbit/s, and what a leader there sends to each follower takes"},
		{"1000000", "", ""},
	} {
		flags := plan.Flags{"payload-size": {c.payload}, "rate": {"100"}}
		if c.rate != "" {
			flags["link-rate"] = []string{c.rate}
		}
		p, err := plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "none"}, flags)
		require.NoError(t, err)
		notes := strings.Join(preview.Notes(p), "; ")
		assert.Equal(t, c.want == "", notes == "", "%+v", c)
		assert.Contains(t, notes, c.want, "%+v", c)
	}
}

// A workload whose operations take long by design gets the time that it needs, also when its recorded
// plan is made again; a time that somebody gave stays as it is.
func TestOperationsGetTheTimeThatTheyNeed(t *testing.T) {
	args := plan.Args{System: "etcd", Topology: "simple", Workload: "lock", Fault: "none"}
	p, err := plan.New(args, plan.Flags{"failure-timeout": {"3s"}})
	require.NoError(t, err)
	want := 19500 * time.Millisecond
	assert.Equal(t, want, p.Options.OpTimeout)
	assert.Equal(t, want, p.Setting.OpTimeout)
	assert.Equal(t, "19.5s", p.Flags["op-timeout"][0])
	again, err := plan.Again(args, p.Flags, p.Given, false)
	if assert.NoError(t, err, "made again") {
		assert.Equal(t, p.Options.OpTimeout, again.Options.OpTimeout, "made again")
	}
	if _, err := plan.New(args, plan.Flags{"failure-timeout": {"3s"}, "op-timeout": {"5s"}}); err == nil {
		t.Error("an --op-timeout within which no paused holder could write was accepted")
	}
}

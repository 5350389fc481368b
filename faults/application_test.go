package faults_test

import (
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

// firstInjection returns the first injection of the fault with those flags.
func firstInjection(t *testing.T, s reckon.Setting, name string, args ...string) reckon.Strike {
	t.Helper()
	reg, err := reckon.Faults.Lookup(name)
	require.NoError(t, err)
	fs := pflag.NewFlagSet(name, pflag.ContinueOnError)
	fault := reg.New(fs)
	require.NoError(t, fs.Parse(args))
	return fault.Strikes(s, seed.Stream(1, name))[0]
}

// clusterWithApp is a cluster whose application depends on one node.
type clusterWithApp struct {
	*cluster
	used string
}

func (c clusterWithApp) AppNode() (string, error) { return c.used, nil }

func TestAppNodeIsTheOneThatTheApplicationUses(t *testing.T) {
	s := setting(3, 30*time.Second)
	s.HasApp = true
	s.Traced = true
	s.Target = "app-node"
	for _, used := range s.Nodes {
		c := &cluster{names: s.Nodes, leader: "n1", dead: map[string]int{}, paused: map[string]int{}}
		_, err := firstInjection(t, s, "pause").Inject(t.Context(), clusterWithApp{c, used})
		if err != nil || c.paused[used] != 1 {
			t.Errorf("it uses %s, and %v were paused: %v", used, c.paused, err)
		}
	}
}

func TestGraceIsShortenedOnlyIfClientsMayWatch(t *testing.T) {
	for _, c := range []struct{ watches, workers bool }{{false, false}, {true, false}, {false, true}} {
		s := setting(3, 30*time.Second)
		s.HasWatches = c.watches
		s.HasWorkers = c.workers
		first := firstInjection(t, s, "rolling", "--signal=term")
		want := c.watches || c.workers
		assert.Equal(t, want, strings.Contains(first.Name, "SIGKILL after"), "%+v: want a shortened one: %v", c, want)
		assert.Equal(t, want, first.ShortGrace > 0, "%+v: want a shortened one: %v", c, want)
	}
}

package tune

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestASettingThatKeptNoLeaderIsNotAdvised(t *testing.T) {
	short := point(100*time.Millisecond, true, 150, 0)
	long := point(time.Second, true, 1300, 0)
	short.Leaderless = 2
	p, ok := advise([]Point{short, long}, 0)
	assert.True(t, ok)
	assert.Equal(t, long.Setup, p.Setup)
}

func TestTheSearchGoesOnAfterASettingWithoutALeader(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates half an hour, and draws a figure")
	}
	fsyncs := filepath.Join(t.TempDir(), "fsync.txt")
	require.NoError(t, os.WriteFile(fsyncs, []byte("fsync (ms)\n400\n500\n600\n"), 0o644))
	var o Options
	fs := pflag.NewFlagSet("tune", pflag.ContinueOnError)
	o.Bind(fs)
	err := fs.Parse([]string{
		"--quick", "--election-timeouts=100ms,5s", "--calm=10m", "--runs=5", "--disk-distribution=" + fsyncs,
	})
	require.NoError(t, err)
	args := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "leader"}
	p, err := plan.Approximated(args, plan.Flags{"link-latency": {"1ms"}, "max-key": {"9"}})
	require.NoError(t, err)
	var out strings.Builder
	require.NoError(t, o.Run(&out, t.Output(), p, filepath.Join(t.TempDir(), "study")))
	for _, want := range []string{"kept no leader", "--election-timeout=5000"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("got\n%s\nwant %q", &out, want)
		}
	}
}

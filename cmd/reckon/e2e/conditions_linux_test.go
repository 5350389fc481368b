package e2e_test

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/cgroup"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// The leader must send 400 kB a second to each follower. At 2 % loss and a round trip of 40 ms, CUBIC carries about
// 1.22 * 1448 B / 40 ms / sqrt(0.02) = 310 kB a second (Mathis et al., 1997), so writes queue up. BBR does not slow down
// for such a loss. One of the two is not the machine's default.
func TestCongestionControlDecidesALossyRun(t *testing.T) {
	t.Parallel()
	needHosts(t)
	names := []string{"cubic", "bbr"}
	medians := make([]float64, 2)
	for _, name := range names {
		if link.MissingCongestion(name) {
			testenv.Skip(t, "the congestion control "+name)
		}
	}
	t.Run("runs", func(t *testing.T) {
		for i, name := range names {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				_, s := networkRun(t, "uniform none --link-loss 2 --payload-size 4000 --write-ratio 1 --duration 12s", "",
					"--link-latency", "20ms", "--congestion-control", name)
				medians[i] = s.Latency.All.P50
			})
		}
	})
	if cubic, bbr := medians[0], medians[1]; !t.Failed() && cubic < 2*bbr {
		t.Errorf("median latency: got %v ms with cubic and %v ms with bbr, want at least twice as much", cubic, bbr)
	}
	t.Logf("median latency of %v: %v ms", names, medians)
}

func TestTheSeedChoosesTheFirstLeaderOnAWAN(t *testing.T) {
	t.Parallel()
	needHosts(t)
	for _, s := range []uint64{1, 2} {
		got := recorded(t, strings.Fields(fmt.Sprintf("etcd wan uniform none --number-nodes 5 --duration 1s --rate 20 "+
			"--seed %d --result-location", s))).Leaders.List
		want := fmt.Sprint("n", s)
		if assert.NotEmpty(t, got, "seed %d", s) {
			assert.Equal(t, want, got[0].Node, "seed %d", s)
		}
	}
}

func TestDoctorNamesTheCPUQuota(t *testing.T) {
	t.Parallel()
	needHosts(t)
	if err := cgroup.Available(); err != nil {
		testenv.Skip(t, err)
	}
	group, err := cgroup.New(reckon.Limits{CPU: 0.34}, 0)
	require.NoError(t, err)
	defer group.Remove()
	const script = `for procs; do echo $$ >"$procs"; done; exec reckon doctor`
	out, err := exec.Command("sh", append([]string{"-ec", script, "sh"}, group.Files()...)...).CombinedOutput()
	want := "a CPU quota of 0.34 cores"
	assert.NoError(t, err)
	assert.Contains(t, string(out), want)
}

package simulate

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/sim"
)

// BenchmarkGrowth simulates, checks and summarises each workload at 1, 10 and 100 times the usual length. Ten times the
// length should cost at most fifteen times the CPU time.
func BenchmarkGrowth(b *testing.B) {
	for _, w := range reckon.Workloads.All() {
		for _, times := range []int{1, 10, 100} {
			p, err := planLine(fmt.Sprintf("etcd simple %s leader duration=%ds", w.Name, 30*times))
			if err == nil {
				var s *sim.Simulation
				if s, err = sim.New(p); err == nil {
					s.Close()
				}
			}
			if err != nil {
				b.Logf("%s cannot be simulated: %v", w.Name, err)
				break
			}
			b.Run(fmt.Sprintf("%s/%dx", w.Name, times), func(b *testing.B) {
				began := cpuTime(b)
				for b.Loop() {
					_, _, _, err := Seed(b.Context(), p, 1, sim.Machine{})
					require.NoError(b, err)
				}
				b.ReportMetric((cpuTime(b)-began).Seconds()/float64(b.N), "cpu-s/op")
			})
		}
	}
}

func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

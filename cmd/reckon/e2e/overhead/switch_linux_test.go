package overhead

import (
	"flag"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

var baseline = flag.String("baseline", "", "the path of another reckon, with which two benchmarks compare")

// BenchmarkSwitchCPU divides the CPU time that the switch uses on links without a rate by that of -baseline, in
// alternating pairs of runs. Run it with -benchtime 1x.
func BenchmarkSwitchCPU(b *testing.B) {
	if *baseline == "" {
		b.Skip("-baseline names no other reckon")
	}
	for _, delay := range []time.Duration{0, 5 * time.Millisecond} {
		b.Run("delay="+delay.String(), func(b *testing.B) {
			l := load{
				Rate: 2000, Seconds: *seconds, Warmup: *warmup,
				system: "memory", nodes: 1, size: 10, delay: delay, links: "userspace",
			}
			programs := [2]string{binary(b), *baseline}
			var ratios []float64
			for i := range *repeats {
				var cpu [2]time.Duration
				for _, side := range []int{i % 2, 1 - i%2} {
					if cpu[side] = emulatedBy(b, programs[side], l).of(carrier).cpu; cpu[side] == 0 {
						b.Fatalf("%s: no CPU time of the switch was measured", programs[side])
					}
				}
				ratios = append(ratios, cpu[0].Seconds()/cpu[1].Seconds())
			}
			slices.Sort(ratios)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(stats.Median(ratios), "ratio")
			if k := stats.MedianRank(len(ratios)); k > 0 {
				b.ReportMetric(ratios[k-1], "ratio-95%-from")
				b.ReportMetric(ratios[len(ratios)-k], "ratio-95%-to")
			}
		})
	}
}

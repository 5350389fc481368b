package overhead

import (
	"flag"
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

var baseline = flag.String("baseline", "", "the path of another reckon, with which some benchmarks compare")

// BenchmarkSwitch divides the switch's CPU time and its p99 of lateness by those of -baseline, in alternating pairs of
// runs. Run it with -benchtime 1x.
func BenchmarkSwitch(b *testing.B) {
	if *baseline == "" {
		b.Skip("-baseline names no other reckon")
	}
	programs := [2]string{binary(b), *baseline}
	for _, r := range []row{
		{name: "default", load: load{system: "etcd", nodes: 3, Rate: 100, delay: defaultDelay}},
		{name: "busy-store", load: load{system: "etcd", nodes: 3, Rate: 3000, delay: defaultDelay}},
		{name: "no-delay", load: load{system: "memory", nodes: 1, Rate: 2000}},
	} {
		b.Run(r.name, func(b *testing.B) {
			l := r.load
			l.Seconds = *seconds
			l.Warmup = *warmup
			l.size = 10
			l.links = "userspace"
			var cpu, late, driver []float64
			for i := range *repeats {
				var runs [2]result
				for _, side := range []int{i % 2, 1 - i%2} {
					if runs[side] = emulatedBy(b, programs[side], l); runs[side].of(carrier).cpu == 0 {
						b.Fatalf("%s: no CPU time of the switch was measured", programs[side])
					}
				}
				cpu = append(cpu, runs[0].of(carrier).cpu.Seconds()/runs[1].of(carrier).cpu.Seconds())
				late = append(late, runs[0].late.p99/runs[1].late.p99)
				driver = append(driver, runs[0].of(client).cpu.Seconds()/runs[1].of(client).cpu.Seconds())
			}
			b.ReportMetric(0, "ns/op")
			reportRatios(b, "cpu", cpu)
			reportRatios(b, "late-p99", late)
			reportRatios(b, "driver-cpu", driver)
		})
	}
}

// reportRatios reports the median of the ratios, with its 95 % interval if there are enough.
func reportRatios(b *testing.B, name string, ratios []float64) {
	slices.Sort(ratios)
	b.ReportMetric(stats.Median(ratios), name)
	if k := stats.MedianRank(len(ratios)); k > 0 {
		b.ReportMetric(ratios[k-1], name+"-from")
		b.ReportMetric(ratios[len(ratios)-k], name+"-to")
	}
}

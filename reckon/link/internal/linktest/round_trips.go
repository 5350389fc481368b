package linktest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/link"
)

// A Pinger gives both directions between two hosts the shape, and returns the round trips of n pings.
type Pinger func(s link.Shape, n int) []time.Duration

// pingFiles has the round trip of each ping in a file, by its number.
var pingFiles = []struct {
	name string
	trip func(i int) time.Duration
}{
	{"steady", func(i int) time.Duration { return time.Duration(14+i%13+i/13%13) * time.Millisecond }},
	{"with spikes", func(i int) time.Duration {
		if i%32 == 0 {
			return 80 * time.Millisecond
		}
		return 20*time.Millisecond + time.Duration(i%10)*100*time.Microsecond
	}},
}

// CheckRoundTrips returns an error unless pings have the p50 and the p99 of the output of ping that their links were
// made from. A round trip may be late by the given time.
func CheckRoundTrips(ping Pinger, late time.Duration) error {
	const measured, sent = 13 * 13 * 6, 2000
	for _, file := range pingFiles {
		var output strings.Builder
		var want []time.Duration
		for i := range measured {
			want = append(want, file.trip(i))
			fmt.Fprintf(&output, "64 bytes from 192.0.2.1: icmp_seq=%d ttl=60 time=%.1f ms\n",
				i+1, 1e3*file.trip(i).Seconds())
		}
		t, err := link.ReadTrace(strings.NewReader(output.String()))
		if err != nil {
			return err
		}
		got := ping(link.Shape{Delay: t.Mean, Jitter: t.Jitter, Distribution: t.Distribution}, sent)
		slices.Sort(got)
		slices.Sort(want)
		tolerance := max((stats.Quantile(want, 0.99)-want[0])/10, time.Millisecond)
		for _, q := range []float64{0.5, 0.99} {
			if miss := stats.Quantile(got, q) - stats.Quantile(want, q); miss < -tolerance || miss > tolerance+late {
				return fmt.Errorf("p%v of the file %s: got %v, want %v ± %v",
					100*q, file.name, stats.Quantile(got, q), stats.Quantile(want, q), tolerance)
			}
		}
	}
	return nil
}

package workloads

import (
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

func TestOnlyTheDefaultLeaseGrowsWithTheLinks(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	for _, c := range []struct {
		roundTrip time.Duration
		given     bool
		want      time.Duration
	}{{300 * ms, false, 5 * s}, {800 * ms, false, 12 * s}, {800 * ms, true, 5 * s}} {
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		config := workerConfig{workload: "kibishii", lease: *fs.Duration("kibishii-lease", 5*s, "")}
		fs.Lookup("kibishii-lease").Changed = c.given
		setting := reckon.Setting{Links: link.Matrix{{From: "c1", To: "n1"}: {Delay: c.roundTrip}}}
		if got := config.withLeaseFor(setting, fs).lease; got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

package testbed

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestAutoTakesAFabricThatCanLimitRates(t *testing.T) {
	perfect := link.Shape{}
	delayed := link.Shape{Delay: 1e6}
	limited := link.Shape{Rate: 1e6}
	for _, tc := range []struct {
		missing  string // modules
		shape    link.Shape
		hostRate uint64
		want     string
	}{
		{"", perfect, 0, "netem"},
		{"", link.Shape{Delay: 3 * time.Second, Jitter: 3 * time.Second}, 0, "userspace"},
		{"", limited, 1e6, "netem"},
		{"act_police", limited, 0, "netem"},
		{"act_police", delayed, 1e6, "userspace"},
		{"act_police", perfect, 1e6, "userspace"},
		{"ifb", limited, 0, "userspace"},
		{"ifb", delayed, 0, "userspace"}, // a fault may add a rate
		{"ifb", perfect, 0, "direct"},
		{"act_mirred", perfect, 0, "userspace"},
		{"sch_netem", perfect, 0, "direct"},
		{"sch_netem", perfect, 1e6, "userspace"},
		{"sch_netem", delayed, 0, "userspace"},
	} {
		needs := func(modules string) func() error {
			return func() error {
				if tc.missing != "" && strings.Contains(modules, tc.missing) {
					return errors.New("no " + tc.missing)
				}
				return nil
			}
		}
		k := kernelProbes{
			netem: needs("sch_netem"), direct: needs("act_mirred"),
			pathRates: needs("ifb act_mirred"), hostRates: needs("ifb act_mirred act_police"),
		}
		p := &plan.Plan{Links: link.Matrix{{From: "n1", To: "n2"}: tc.shape}}
		p.Options.HostRate = tc.hostRate
		if got := k.autoBackend(p, io.Discard); got != tc.want {
			t.Errorf("without %q, links %v, host rate %d: got %s, want %s",
				tc.missing, tc.shape, tc.hostRate, got, tc.want)
		}
	}
}

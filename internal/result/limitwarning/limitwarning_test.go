package limitwarning_test

import (
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/internal/command/limits"
	"github.com/reckon-bench/reckon/reckon/plan"

	_ "github.com/reckon-bench/reckon/faults"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

func TestAThresholdThatPoolsFaultsGetsAWarning(t *testing.T) {
	const two, pooled = "leader at=5s for=5s; lossy at=30s for=5s", "good during > 90%"
	for _, tc := range []struct{ faults, thresholds, advice string }{
		{two, pooled, "good{fault=*}"},
		{two, "missed SLO during < 1%", "missed SLO{fault=*}"},
		{two, "unanswered during < 1%", "unanswered{fault=*}"},
		{two, "errors during < 1%", "errors{fault=*}"},
		{two, "p99 all during < 1s", "p99 all{fault=*}"},
		{"leader at=5s for=5s; lossy at=5s for=30s", pooled, "good{fault=*}"},
		{"leader at=5s for=5s; lossy at=5s for=5s when=leader-change", pooled, "good{fault=*}"},
		{"intermittent-full at=5s for=5s every=20s", pooled, "good{fault=*}"},
		{two, "good > 90%; good after > 90%; downtime during < 1s; links alone during < 1s", ""},
		{two, "good{client=c1} during > 90%; good{kind=read} during > 90%", ""},
		{two, pooled + "; p50{fault=*} < 1s", ""},
		{"leader at=5s for=5s; lossy at=5s for=5s", pooled, ""},
		{"intermittent-full at=5s for=5s; lossy at=5s for=5s", pooled, ""},
		{"intermittent-full mtbf-jitter=50", pooled, ""},
	} {
		words := plan.Words{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "timeline"}
		p, err := plan.Simulated(words, plan.Flags{"faults": {tc.faults}, "slo": {"1s"}, "seed": {"1"}})
		if err != nil {
			t.Fatal(err)
		}
		var l limits.Limits
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		l.Bind(fs)
		for text := range strings.SplitSeq(tc.thresholds, ";") {
			if err := fs.Set("threshold", text); err != nil {
				t.Fatal(err)
			}
		}
		var out strings.Builder
		if err := l.Prepare(&out, p); err != nil {
			t.Fatal(err)
		}
		if _, got, _ := strings.Cut(strings.TrimSpace(out.String()), "to limit each, use "); got != tc.advice {
			t.Errorf("%s with %s: got %q, want the advice %q", tc.faults, tc.thresholds, out.String(), tc.advice)
		}
	}
}

package summary_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/systems/memory"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

func TestInheritedSettingsAreNamedWhereTheyMatter(t *testing.T) {
	const small, full = "131072", "67108864"
	for _, tc := range []struct{ key, value, backend, rate, payload, want string }{
		{"missing_congestion_control", "cubic", "auto", "100", "10", "lacks the congestion control cubic, so TCP used bbr"},
		{"environment", "GOGC=50", "auto", "100", "10", "inherited GOGC=50"},
		{"environment", "GOGC=50", results.Elsewhere, "100", "10", ""},
		{"tcp_send_buffer", small, "auto", "100", "4000", ""}, // 16 kB in a round trip of 40 ms
		{"tcp_send_buffer", small, "auto", "1000", "4000", "send buffer of 128KiB"},
		{"tcp_send_buffer", small, "auto", "1", "200000", "send buffer of 128KiB"},
		{"tcp_send_buffer", full, "auto", "10000", "200000", ""},
	} {
		p, err := plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "none"},
			plan.Flags{"rate": {tc.rate}, "payload-size": {tc.payload}})
		require.NoError(t, err)
		f := results.PlanFile{Backend: tc.backend, Machine: map[string]string{"congestion_control": "bbr", tc.key: tc.value}}
		got := strings.Join(summary.InfoOfPlan(p, f, nil).Notes, "\n")
		assert.Contains(t, got, tc.want, "%+v", tc)
		assert.False(t, tc.want == "" && got != "", "%+v: got the notes %q", tc, got)
	}
}

func TestLimitsAreNamedFromTheRecord(t *testing.T) {
	p, err := plan.New(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "none"},
		plan.Flags{"payload-size": {"200000"}})
	require.NoError(t, err)
	backlog := func(s link.Sockets) history.Event {
		return link.NewBacklog(time.Second, map[link.Path]link.Sockets{{From: "n1", To: "n2"}: s})
	}
	full := backlog(link.Sockets{FullBuffer: 128 << 10})
	machine := map[string]string{
		"tcp_send_buffer": "131072", "tcp_send_buffer_with_netem": "67108864", "name": "lab", "environment": "GOGC=400",
	}
	for want, events := range map[string][]history.Event{
		"": {backlog(link.Sockets{Unsent: 1 << 20})},
		"TCP's send buffer of 128KiB may have limited this load; root gets 64MiB": {full, full},
		"n2 never reached the limit that starve set on its memory": {
			{Kind: resources.UnreachedKind, Subject: "n2", Detail: "memory"},
		},
	} {
		info := summary.InfoOfPlan(p, results.PlanFile{Backend: "auto", Machine: machine}, nil)
		if got := strings.Join(summary.Of(&history.History{Events: events}, info, nil).Notes, "\n"); got != want {
			t.Errorf("got the notes %q, want %q", got, want)
		}
	}
}

package workloads

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

func TestBothWaysOfCheckingLeasesTakeTheSlowestElection(t *testing.T) {
	dir, err := results.Open(testenv.Path("results/judge/testdata/kinds/lease"))
	require.NoError(t, err)
	h, _, err := dir.History()
	require.NoError(t, err)
	in, err := results.OpenRecording(dir)
	require.NoError(t, err)
	h = h.Unpacked()
	const fast, slow = -time.Hour, 7 * time.Second // no lease ends within the first one's bound
	if r := check.Lease(h, fast); r.Verdict != check.Invalid {
		t.Fatalf("with the fast election: got %v, want a violation", r)
	}
	c := LeaseCheck(reckon.Setting{ElectionTimeout: fast, SlowestElection: slow})
	for way, r := range map[string]check.Result{"in memory": c.Run(t.Context(), h), "streamed": c.RunStreamed(in)} {
		if r.Verdict != check.Valid {
			t.Errorf("%s: got %v, want valid", way, r)
		}
	}
}

package sweep

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func TestLosingFollowersLosesNoLease(t *testing.T) {
	for _, fault := range []string{
		"leader --fault-target=follower", "isolate-follower", "pause --fault-target=follower",
		"isolate-follower --link-latency=150ms", "isolate-follower --lease-ttl=2s --number-clients=2",
		"isolate --number-nodes=5 --leader=n1 --fault-target=n2,n3",
		"isolate --number-nodes=5 --leader=n1 --fault-target=n2,n3 --lease-ttl=3s",
	} {
		s := simulatedSummary(t, "lease "+fault+" simple --duration=30s")
		l := s.Findings.Leases
		assert.Equal(t, results.StatusValid, s.Verdict,
			"%s: %s, %q; want a valid run that loses none", fault, s.Answer, s.Inconclusive)
		if assert.NotNil(t, l, "%s: %s, %q; want a valid run that loses none", fault, s.Answer, s.Inconclusive) {
			assert.LessOrEqual(t, l.N, 0,
				"%s: %s, %q; want a valid run that loses none", fault, s.Answer, s.Inconclusive)
		}
	}
}

func TestClientThatIsCutOffLosesItsLeases(t *testing.T) {
	s := simulatedSummary(t, "lease cut simple --fault-between=c1,nodes --duration=30s")
	l := s.Findings.Leases
	assert.Equal(t, results.StatusValid, s.Verdict, "%s; want a valid run that loses some", s.Answer)
	if assert.NotNil(t, l, "%s; want a valid run that loses some", s.Answer) {
		assert.NotZero(t, l.N, "%s; want a valid run that loses some", s.Answer)
	}
}

func TestOnlyUnansweredKeepAlivesAreRepeated(t *testing.T) {
	p, h := simulateLine(t, "lease isolate simple --leader=n1 --fault-target=n2")
	var failedAtN2, retries int
	for _, o := range h.Ops {
		if o.Stage == history.Retry {
			retries++
		} else if o.Verb == history.KeepAlive && o.Via == "n2" && !o.Answered() {
			failedAtN2++
		}
	}
	assert.NotZero(t, failedAtN2, "want a retry for each")
	assert.GreaterOrEqual(t, retries, failedAtN2, "want a retry for each")
	if got, want := summarise(t, p, h).Ops.Offered, simulatedSummary(t, "lease none simple").Ops.Offered; got != want {
		t.Errorf("got %d operations of the load, want %d as without a fault", got, want)
	}
	isRetry := func(o history.Op) bool { return o.Stage == history.Retry }
	h.Ops[slices.IndexFunc(h.Ops, isRetry)].Lease = 1 // it ended long before
	if got := summarise(t, p, h).Inconclusive; !strings.Contains(strings.Join(got, "\n"), "repeats no unanswered") {
		t.Errorf("with a retry of another lease: got %q, want a defect", got)
	}
}

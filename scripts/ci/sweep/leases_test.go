package sweep

import (
	"slices"
	"strings"
	"testing"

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
		if s.Verdict != results.StatusValid || l == nil || l.N > 0 {
			t.Errorf("%s: got %s %q and the leases %+v, want a valid run that loses none", fault, s.Answer, s.Inconclusive, l)
		}
	}
}

func TestClientThatIsCutOffLosesItsLeases(t *testing.T) {
	s := simulatedSummary(t, "lease cut simple --fault-between=c1,nodes --duration=30s")
	if l := s.Findings.Leases; s.Verdict != results.StatusValid || l == nil || l.N == 0 {
		t.Errorf("got %s and the leases %+v, want a valid run that loses some", s.Answer, l)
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
	if failedAtN2 == 0 || retries < failedAtN2 {
		t.Errorf("got %d retries and %d keep-alives that failed at n2, want a retry for each", retries, failedAtN2)
	}
	if got, want := summarise(t, p, h).Ops.Offered, simulatedSummary(t, "lease none simple").Ops.Offered; got != want {
		t.Errorf("got %d operations of the load, want %d as without a fault", got, want)
	}
	isRetry := func(o history.Op) bool { return o.Stage == history.Retry }
	h.Ops[slices.IndexFunc(h.Ops, isRetry)].Lease = 1 // it ended long before
	if got := summarise(t, p, h).Inconclusive; !strings.Contains(strings.Join(got, "\n"), "repeats no unanswered") {
		t.Errorf("with a retry of another lease: got %q, want a defect", got)
	}
}

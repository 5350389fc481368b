package sim_test

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A leader whose disk stalls does not revoke the leases that its successor keeps alive, as etcd did before 3.5.13.
func TestStalledLeaderRevokesNoLease(t *testing.T) {
	s, err := carry(t, planOf(t, "etcd simple lease stalled-disk", plan.Flags{"duration": {"12s"}, "seed": {"860"}}))
	if err != nil {
		t.Fatal(err)
	}
	if r := check.Lease(&s.History, time.Second); r.Verdict != check.Valid {
		t.Error(r)
	}
}

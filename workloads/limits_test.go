package workloads

import (
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
)

// named returns the workload of that name, with the flags.
func named(t *testing.T, name string, flags ...string) reckon.Workload {
	t.Helper()
	reg, err := reckon.Workloads.Lookup(name)
	require.NoError(t, err)
	fs := pflag.NewFlagSet(name, pflag.ContinueOnError)
	w := reg.New(fs)
	require.NoError(t, fs.Parse(flags))
	return w
}

// A holder of a lock that stands still outlasts its lease, and events of kubernetes are asked for the time
// that they get, whatever the election timeout is: etcd grants one and a half of it at least. A run on
// record, in which none did, can still be read.
func TestLeasesFollowTheElectionTimeout(t *testing.T) {
	for election, least := range map[time.Duration]time.Duration{
		time.Second: 2 * time.Second, 1500 * time.Millisecond: 3 * time.Second, 2 * time.Second: 3 * time.Second, 10 * time.Second: 15 * time.Second,
	} {
		s := setting(1)
		s.ElectionTimeout = election
		s.OpTimeout = least + 2500*time.Millisecond
		l := named(t, "lock")
		if err := l.(reckon.Validator).Validate(s); err != nil {
			t.Errorf("%v: %v", election, err)
		}
		paused := time.Duration(0)
		for _, op := range until(l.Ops(s, 0, seed.Stream(1, "")), 10*time.Second) {
			paused = max(paused, op.Paused)
		}
		if paused < least+time.Second { // etcd looks for expired leases twice a second
			t.Errorf("--failure-timeout %v: a holder stands still for %v, and its lease lasts %v", election, paused, least)
		}
		s.OpTimeout -= time.Millisecond
		err := l.(reckon.Validator).Validate(s)
		assert.ErrorContains(t, err, "at least", "--failure-timeout %v --op-timeout %v", election, s.OpTimeout)
		s.Recorded = true
		if err := l.(reckon.Validator).Validate(s); err != nil {
			t.Errorf("a run on record: %v", err)
		}
		for _, op := range until(named(t, "kubernetes").Ops(s, 0, seed.Stream(1, "")), 10*time.Second) {
			if ttl := time.Duration(op.TTL) * time.Second; op.Verb == history.Grant && ttl < max(least, 4*time.Second) {
				t.Errorf("--failure-timeout %v: kubernetes asks for %v, and gets %v", election, ttl, least)
			}
		}
	}
}

// What a store takes is a whole request: one with two values is as long as both.
func TestValuesFitRequests(t *testing.T) {
	for _, c := range []struct {
		workload string
		size     string
		want     bool
	}{
		{"uniform", "1048576", true}, {"mixed", "1048576", false}, {"watch", "1048576", false}, {"mixed", "785000", true}, {"watch", "785000", true},
	} {
		s := setting(1)
		s.Revisions = reckon.GlobalRevisions
		s.LargestRequest = 3 << 19
		w := named(t, c.workload, "--payload-size="+c.size)
		if err := w.(reckon.Validator).Validate(s); (err == nil) != c.want {
			t.Errorf("%s with values of %s bytes: %v", c.workload, c.size, err)
		}
		for _, op := range until(w.Ops(s, 0, seed.Stream(1, "")), 5*time.Second) {
			bytes := len(op.Value)
			if op.Txn != nil {
				for _, a := range op.Txn.Then {
					bytes += len(a.Value)
				}
			}
			if c.want && bytes > s.LargestRequest-requestOverheadBytes {
				t.Fatalf("%s with values of %s bytes has a request with %d", c.workload, c.size, bytes)
			}
		}
		s.Recorded = true
		if err := w.(reckon.Validator).Validate(s); err != nil {
			t.Errorf("a run on record: %v", err)
		}
	}
}

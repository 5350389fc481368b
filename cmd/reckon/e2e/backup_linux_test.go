package e2e_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/check"
)

// The snapshot fills the queue of the path on which the follower also answers the client.
func TestABackupOnAThinLinkDelaysTheClient(t *testing.T) {
	t.Parallel()
	needHosts(t)
	_, s := validRun(t, nil, strings.Fields("etcd simple uniform backup --duration 9s --rate 40 --max-key 9 "+
		"--failure-timeout 3s --link-latency 5ms --link-rate 8mbit --database-size 4MiB --balance follower"))
	const fastest = 4 << 20 * 8 / 8e6 // in seconds
	k := s.Injections[0]
	assert.True(t, k.Verified, "%v; want at least the %.1f s that the link needs", k.Seen, fastest)
	assert.GreaterOrEqual(t, *k.Healed-*k.InEffect, 0.9*fastest,
		"%v; want at least the %.1f s that the link needs", k.Seen, fastest)
	if !slices.ContainsFunc(s.Checks, func(c check.Result) bool { return c.Kind == check.KindBackups }) {
		t.Errorf("got the checks %v, want backups among them", s.Checks)
	}
	const halfQueue = 50 // ms
	if before, during := s.Latency.Before.P50, s.Latency.During.P50; during < before+halfQueue {
		t.Errorf("got a median of %v ms before and %v ms during the backup, want %v ms more", before, during, halfQueue)
	}
}

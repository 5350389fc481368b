package e2e_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A heartbeat is late after two intervals, which are 600 ms here. The leader sends it from the loop that writes its log.
func TestASlowDiskMakesHeartbeatsLate(t *testing.T) {
	t.Parallel()
	needHosts(t)
	dir, s := validRun(t, nil, strings.Fields("etcd simple uniform slow-disk --duration 8s --fault-at 2s --fault-for 4s "+
		"--rate 20 --max-key 9 --failure-timeout 3s --leader n1 --fault-target n1 --disk-delay 700ms"))
	log, err := os.ReadFile(filepath.Join(dir, "logs", "n1.log"))
	require.NoError(t, err)
	warnings := strings.Count(string(log), "leader failed to send out heartbeat on time")
	got := *s.Resources.LateHeartbeats
	assert.NotZero(t, got, "want from 1 to the %d warnings in the leader's log", warnings)
	assert.LessOrEqual(t, got, float64(warnings), "want from 1 to the %d warnings in the leader's log", warnings)
}

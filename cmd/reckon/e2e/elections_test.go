package e2e_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/judge/measure"
)

var loggedCampaign = regexp.MustCompile(`became candidate at term (\d+)`)

// Without pre-vote, a follower that is cut off begins a term at each timeout.
func TestElectionRoundsMatchTheLogs(t *testing.T) {
	t.Parallel()
	needHosts(t)
	if testing.Short() {
		t.Skip("package measure tests the count on simulated runs")
	}
	dir, s := validRun(t, nil, strings.Fields("etcd-no-pre-vote simple uniform isolate-follower --duration 8s "+
		"--fault-at 1s --fault-for 4s --failure-timeout 500ms --link-latency 1ms --rate 20 --op-timeout 1s"))
	logs, err := filepath.Glob(filepath.Join(dir, "logs", "n?.log"))
	require.NoError(t, err)
	var terms []int
	for _, path := range logs {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		for _, match := range loggedCampaign.FindAllSubmatch(text, -1) {
			if term, _ := strconv.Atoi(string(match[1])); uint64(term) > s.Leaders.List[0].Term {
				terms = append(terms, term)
			}
		}
	}
	slices.Sort(terms)
	want := len(slices.Compact(terms))
	m, err := measure.Find("elections")
	require.NoError(t, err)
	got := m.Read(measure.From(s)).Value
	assert.Equal(t, float64(want), got, "want the %d terms of the logs, and fewer changes", want)
	assert.Greater(t, want, s.Leaders.Changes, "want the %d terms of the logs, and fewer changes", want)
}

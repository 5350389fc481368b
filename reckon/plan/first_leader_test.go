package plan

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

// onALine returns nodes at these places, in milliseconds one way, with an election timeout of 100 ms.
func onALine(places ...time.Duration) reckon.Setting {
	s := reckon.Setting{ElectionTimeout: 100 * time.Millisecond, Links: link.Matrix{}}
	for i, from := range places {
		s.Nodes = append(s.Nodes, fmt.Sprint("n", i+1))
		for j, to := range places {
			path := link.Path{From: fmt.Sprint("n", i+1), To: fmt.Sprint("n", j+1)}
			s.Links[path] = link.Shape{Delay: (from - to).Abs() * time.Millisecond}
		}
	}
	return s
}

func TestCandidatesReachAMajorityInTime(t *testing.T) {
	for _, tc := range []struct {
		places []time.Duration
		want   string
	}{
		{[]time.Duration{0}, "[n1]"},
		{[]time.Duration{0, 49}, "[n1 n2]"},
		{[]time.Duration{0, 50}, "[]"},
		{[]time.Duration{0, 0, 60}, "[n1 n2]"},
		{[]time.Duration{0, 60, 60}, "[n2 n3]"},
		{[]time.Duration{0, 0, 60, 60}, "[]"},
		{[]time.Duration{0, 40, 80, 200, 200}, "[n2]"},
	} {
		if got := fmt.Sprint(LeaderCandidates(onALine(tc.places...))); got != tc.want {
			t.Errorf("nodes at %d: got %s, want %s", tc.places, got, tc.want)
		}
	}
}

func TestSharedCandidates(t *testing.T) {
	for _, tc := range []struct {
		name string
		rows []reckon.Setting
		want string
	}{
		{"one row excludes a node", []reckon.Setting{onALine(0, 60, 60), onALine(0, 0, 0)}, "[[n2 n3] [n2 n3]]"},
		{"two rows do", []reckon.Setting{onALine(0, 60, 60), onALine(0, 0, 60)}, "[[n2] [n2]]"},
		{"other nodes", []reckon.Setting{onALine(0, 60, 60), onALine(0, 0), {}}, "[[n2 n3] [n1 n2] []]"},
		{
			"no node can lead in all", []reckon.Setting{onALine(0, 60, 60), onALine(0, 0, 60), onALine(0, 60, 0)},
			"[[n2 n3] [n1 n2] [n1 n3]]",
		},
	} {
		if got := fmt.Sprint(LeaderSharedCandidates(tc.rows)); got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.name, got, tc.want)
		}
	}
}

func TestDiscountChangesOnlyConditionsThatCountElections(t *testing.T) {
	for text, want := range map[string]string{
		"term > 2": "term > 3", "revision > 2": "revision > 2", "metric a_b > 2": "metric a_b > 2",
		"metric " + leaderChangesMetric + " == 2": "metric " + leaderChangesMetric + " == 3",
	} {
		c, err := reckon.ParseTrigger(text)
		got := LeaderDiscount(c, 1).String()
		assert.NoError(t, err, "%s after one transfer", text)
		assert.Equal(t, want, got, "%s after one transfer", text)
	}
}

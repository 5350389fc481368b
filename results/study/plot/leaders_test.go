package plot

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

func TestElectionsAreMarkedWhereTheTermChanges(t *testing.T) {
	type list = []results.Leadership
	first := results.Leadership{At: -1, Node: "n1", Term: 2}
	span := func(from, to float64, node string, term uint64, elected bool) leaderSpan {
		return leaderSpan{canvas.Span{From: from, To: to}, node, term, elected}
	}
	for _, c := range []struct {
		name string
		list list
		want []leaderSpan
	}{
		{"no leader", nil, nil},
		{"one leader", list{first}, []leaderSpan{span(0, 9, "n1", 2, false)}},
		{"a new leader", list{first, {At: 3}, {At: 4, Node: "n2", Term: 3}},
			[]leaderSpan{span(0, 3, "n1", 2, false), span(4, 9, "n2", 3, true)}},
		{"the same node wins", list{first, {At: 4, Node: "n1", Term: 7}},
			[]leaderSpan{span(0, 4, "n1", 2, false), span(4, 9, "n1", 7, true)}},
		{"the leader is silent for a while", list{first, {At: 3}, {At: 4, Node: "n1", Term: 2}},
			[]leaderSpan{span(0, 3, "n1", 2, false), span(4, 9, "n1", 2, false)}},
		{"the first leader is placed", list{first, {At: 0, Node: "n2", Term: 3}},
			[]leaderSpan{span(0, 0, "n1", 2, false), span(0, 9, "n2", 3, false)}},
		{"an election after the load", list{first, {At: 10, Node: "n2", Term: 3}},
			[]leaderSpan{span(0, 9, "n1", 2, false)}},
	} {
		if got := leaderSpans(c.list, 9); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestLeadersHaveAPanelOnlyAfterAnElection(t *testing.T) {
	runs := sweepRuns("none")
	for elected, want := range map[bool]int{false: 0, true: 1} {
		s := newEmptySheet(&layout{}, &group{runs: runs})
		s.columns = []*group{{runs: runs}}
		s.traces = map[string]trace{runs[0].Dir: {leaders: []leaderSpan{{node: "n1", elected: elected}}}}
		s.addLeaders()
		got := len(s.chart.Panels)
		assert.Equal(t, want, got, "elected %v", elected)
		assert.NotNil(t, s.tables["-leaders"], "elected %v", elected)
	}
}

package check

import (
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestStallLiesWhereNothingHappened(t *testing.T) {
	type nodes = []history.PassNode
	quick := history.PassNode{Started: 12, Completed: 14}
	for _, tc := range []struct {
		name  string
		stood time.Duration
		nodes nodes
		want  history.Span
	}{
		{"a worker starts late", 80, nodes{quick, {Started: 96, Completed: 98}}, history.Span{From: 16, To: 96}},
		{"a result comes late", 83, nodes{quick, {Started: 12, Completed: 98}}, history.Span{From: 15, To: 98}},
		{"a worker is lost", 85, nodes{quick, {}}, history.Span{From: 15, To: 100}},
		{"the command comes late", 50, nodes{{Started: 97}, {Started: 93}, {Started: 10}, {}}, history.Span{From: 10, To: 93}},
		{"no worker starts", 90, nil, history.Span{From: 10, To: 100}},
		{"a record without lengths", 0, nodes{{Completed: 50}}, history.Span{From: 10, To: 10}},
	} {
		if got := PassStall(&history.Pass{Call: 10, Return: 100, Stood: tc.stood, Nodes: tc.nodes}); got != tc.want {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
}

func TestLongWaitsLeaveOutTheWork(t *testing.T) {
	const s = time.Second
	for _, tc := range []struct {
		name string
		node history.PassNode
		want []history.Span
	}{
		{"quick", history.PassNode{Started: 11 * s, Worked: 1, Completed: 12 * s}, nil},
		{"long work", history.PassNode{Started: 11 * s, Worked: 9 * s, Completed: 20 * s}, nil},
		{
			"both waits", history.PassNode{Started: 13 * s, Worked: s, Completed: 20 * s},
			[]history.Span{{From: 10 * s, To: 13 * s}, {From: 14 * s, To: 20 * s}},
		},
		{"the length of the work is unknown", history.PassNode{Started: 11 * s, Completed: 20 * s}, nil},
		{"the start is unknown", history.PassNode{Worked: s, Completed: 20 * s}, nil},
	} {
		if got := LongWaits(&history.Pass{Call: 10 * s}, &tc.node, s); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
}

func TestUsualWaitLimitFollowsTheLinksButNotAStall(t *testing.T) {
	const ms = time.Millisecond
	for _, tc := range []struct {
		starts []time.Duration // of the slower of two workers, in each pass
		want   time.Duration
	}{
		{[]time.Duration{9000 * ms}, time.Second},
		{[]time.Duration{300 * ms, 9000 * ms}, time.Second},
		{[]time.Duration{1200 * ms, 9000 * ms, 1100 * ms}, 2400 * ms},
	} {
		var passes []JudgedPass
		for _, at := range tc.starts {
			passes = append(passes, JudgedPass{Record: &history.Pass{Nodes: []history.PassNode{{Started: at}, {Started: ms}}}})
		}
		if got := UsualWaitLimit(passes); got != tc.want {
			t.Errorf("%v: got %v, want %v", tc.starts, got, tc.want)
		}
	}
}

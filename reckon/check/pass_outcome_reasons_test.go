package check

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestPassThatDidNotPassSaysWhy(t *testing.T) {
	for _, tc := range []struct {
		command string
		number  int32
		outcome history.Outcome
		states  string // of c1, c2 and c10
		err     string
		want    string
	}{
		{"verify", 1, history.OK, "success,success,success", "", ""},
		{"generate", 2, history.Failed, "success,lost,lost", "", "lost the lease: c2, c10"},
		{"generate", 2, history.Failed, "failed,not completed,", "", "error (disk full): c1; no result in time: c2"},
		{"generate", 2, history.Failed, ",,", "no node has started it", "no node has started it"},
		{"generate", 2, history.OK, "success,,", "", "absent: c2, c10"},
		{"verify", 2, history.Failed, "failed,failed,", "", "missed the last generate: c1, c2; absent: c10"},
		{"verify", 2, history.Failed, "failed,lost,success", "", "lost the lease: c2"},
		{"verify", 1, history.Unknown, "not completed,,", "etcd lost it", "its end was not observed: etcd lost it"},
		{"verify", 1, history.Unknown, ",,", "", "its end was not observed"},
	} {
		first := history.Pass{Command: "generate", Number: 1, Outcome: history.OK}
		second := history.Pass{Command: tc.command, Number: tc.number, Outcome: tc.outcome, Error: tc.err}
		for i, state := range strings.Split(tc.states, ",") {
			name := []string{"c1", "c2", "c10"}[i]
			first.Nodes = append(first.Nodes, history.PassNode{Node: name, State: "success"})
			if state != "" {
				second.Nodes = append(second.Nodes, history.PassNode{Node: name, State: state, Error: "disk full"})
			}
		}
		if got := PassOutcomeOf(&history.History{Passes: []history.Pass{first, second}})[1].Reason; got != tc.want {
			t.Errorf("%+v: got %q", tc, got)
		}
	}
	stalled := JudgedPass{Record: &history.Pass{Outcome: history.OK}, Outcome: Incomplete, NeededHeal: true}
	if got, want := stalled.reason(nil), "stalled until the heal after the load"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

package check

import (
	"errors"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestMembers(t *testing.T) {
	const voter, learner = history.Voter, history.Learner
	// list is n1's list, in which n2 has the roles.
	list := func(roles ...history.Role) history.Event {
		return history.NewMemberList("n1", history.MemberList{"n1": {voter}, "n2": roles}, nil)
	}
	removed := history.NewMemberStep("n2", history.NoMember, true)
	added := history.NewMemberStep("n2", learner, true)
	promoted := history.NewMemberStep("n2", voter, true)
	maybePromoted := history.NewMemberStep("n2", voter, false)
	stranger := history.NewMemberList("n1", history.MemberList{"n1": {voter}, "n2": {voter}, "x": {voter}}, nil)
	silent := history.NewMemberList("n2", nil, errors.New("timed out"))
	type events = []history.Event
	for name, tc := range map[string]struct {
		events events
		want   string
	}{
		"no step":                 {events{list(voter), silent}, "does not apply"},
		"lost without a step":     {events{list()}, "invalid: n1 does not list n2"},
		"a stranger":              {events{stranger}, "invalid: n1 lists x, which was never added"},
		"removed":                 {events{removed, list()}, "valid"},
		"a step after the lists":  {events{list(voter), removed}, "does not apply"},
		"still there":             {events{removed, list(voter)}, "invalid: n1 lists n2 as a voting member"},
		"promoted":                {events{removed, added, promoted, list(voter)}, "valid"},
		"the promotion is lost":   {events{added, promoted, list(voter), list(learner)}, "invalid: n1 lists n2 as"},
		"old and new":             {events{removed, promoted, list(voter, voter)}, "invalid: n1 lists n2 more"},
		"unanswered, and done":    {events{removed, added, maybePromoted, list(voter)}, "valid"},
		"unanswered, not done":    {events{removed, added, maybePromoted, list(learner)}, "valid"},
		"unanswered, and neither": {events{removed, added, maybePromoted, list()}, "invalid"},
		"a node gives no list":    {events{removed, silent, list()}, "unknown: n2 did not list"},
		"no node was asked":       {events{removed}, "unknown"},
		"the user's command":      {events{history.NewTyped("c1", "etcdctl", 0, 0), list()}, "unknown"},
	} {
		got := describeResult(Members(&history.History{Events: tc.events}, []string{"n1", "n2"}))
		if !strings.HasPrefix(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

package observe

import (
	"fmt"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A paused leader learns of its successor long after the others: that it steps down then leaves nobody leaderless.
func TestLateNewsOfLeadersIsDropped(t *testing.T) {
	var got []string
	l := leaders{record: func(e history.Event) { got = append(got, fmt.Sprintf("%s:%d", e.Subject, e.Term())) }}
	l.recordEvents([]history.Event{history.NewLeads("n1", 2)})
	l.told("behind", 2) // n1 itself, by the name that it has in its cluster
	l.told("other", 3)
	l.told("other", 3)
	l.recordEvents([]history.Event{history.NewUp("n1"), history.NewLeads("n1", 2), history.NewLeaderless()})
	l.recordEvents([]history.Event{history.NewLeads("n1", 4), history.NewLeaderless()})
	if want := "n1:2 other:3 n1:0 n1:4 :0"; strings.Join(got, " ") != want {
		t.Errorf("recorded %q, want %s", got, want)
	}
}

func TestLeaderOfAnEarlierTermCountsAfterARestore(t *testing.T) {
	var got []string
	l := leaders{record: func(e history.Event) { got = append(got, fmt.Sprintf("%s:%d", e.Subject, e.Term())) }}
	l.told("a", 5)
	l.forgetTerms()
	l.told("a", 5) // only one member had lost its data
	l.forgetTerms()
	l.told("b", 2)
	if want := "a:5 b:2"; strings.Join(got, " ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}

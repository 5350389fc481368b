package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A ledStore is a store whose members all claim to lead. Its learner n1 has never started.
type ledStore struct {
	dead
	administered
}

var _ admin.System = ledStore{}

func (ledStore) Status(context.Context, reckon.Member, reckon.Dial) (reckon.Status, error) {
	return reckon.Status{Leader: true}, nil
}

func (ledStore) Members(context.Context, reckon.Member, reckon.Dial) (map[uint64]string, map[uint64]bool, error) {
	return map[uint64]string{1: "http://10.0.0.1:2380", 2: "n2"}, map[uint64]bool{1: true}, nil
}

func TestAStepIsRecordedUnlessItWasRefused(t *testing.T) {
	for answer, want := range map[error]string{
		nil:                            "[a learner true]",
		errors.New("connection reset"): "[a learner false]",
		errRefused:                     "[]",
	} {
		a := operate(t, "n2")
		a.System = ledStore{}
		var steps []any
		a.Event = func(e history.Event) {
			role, isAcknowledged := e.MemberStep()
			steps = append(steps, role, isAcknowledged)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel() // so that it tries once
		request := func(reckon.Member, reckon.Dial) error { return answer }
		if err := (task{a, unseen{}, a.member("n1")}).changeRole(ctx, history.Learner, request); err != answer {
			t.Errorf("got %v, want %v", err, answer)
		}
		if got := fmt.Sprint(steps); got != want {
			t.Errorf("%v: got the steps %s, want %s", answer, got, want)
		}
	}
}

func TestAMemberThatNeverStartedIsListedByItsNode(t *testing.T) {
	a := operate(t, "n2")
	a.System = ledStore{}
	a.Members[0].Addr = netip.MustParseAddr("10.0.0.1")
	var got string
	a.Event = func(e history.Event) { got = fmt.Sprint(e.Subject, e.MemberList()) }
	a.RecordMemberLists(t.Context(), a.Members[1:])
	if want := "n2map[n1:[a learner] n2:[a voting member]]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

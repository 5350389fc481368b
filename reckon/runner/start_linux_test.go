package runner

import (
	"fmt"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// askedInOrder is a system whose members ask each other in the order of their list.
type askedInOrder struct{ admin.Bootstrapper }

func (askedInOrder) FirstMember(members []reckon.Member) reckon.Member { return members[0] }

func TestTheFirstLeaderStartsFirst(t *testing.T) {
	members := []reckon.Member{{Name: "n1"}, {Name: "n2"}, {Name: "n3"}}
	for leader, want := range map[string]string{"": "[n1]", "n1": "[n1]", "n2": "[n2]", "n3": "[n3 n1]"} {
		var names []string
		for _, m := range earlyMembers(askedInOrder{}, members, leader) {
			names = append(names, m.Name)
		}
		if got := fmt.Sprint(names); got != want {
			t.Errorf("leader %q: got %s, want %s", leader, got, want)
		}
	}
}

package faults_test

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

func TestFaultsAcceptExactlyTheTargetsThatTheyDeclare(t *testing.T) {
	for _, w := range reckon.Faults.All() {
		if !w.BuiltIn {
			continue
		}
		accepts := acceptor(w)
		for target, kind := range map[string]reckon.Targets{
			"leader": reckon.LeaderTarget, "all": reckon.AllTarget, "c1": reckon.ClientTarget,
			"follower": reckon.NodeTarget, "random": reckon.NodeTarget, "n2": reckon.NodeTarget,
			"followers": reckon.GroupTarget, "majority": reckon.GroupTarget, "n2,n3": reckon.GroupTarget,
		} {
			got := accepts(3, target) || accepts(5, target)
			if want := trait.TargetsOf(w.Name)&kind != 0; got != want {
				t.Errorf("%s with target %s: Validate accepts it: %v, Targets has it: %v", w.Name, target, got, want)
			}
		}
	}
}

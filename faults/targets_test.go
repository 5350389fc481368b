package faults_test

import (
	"testing"

	"github.com/reckon-bench/reckon/internal/run/ability"
	"github.com/reckon-bench/reckon/internal/run/trait"
	"github.com/reckon-bench/reckon/reckon"
)

func TestFaultsAcceptExactlyTheTargetsThatTheyDeclare(t *testing.T) {
	for _, w := range reckon.Faults.Words() {
		if _, isBuiltIn := trait.Lookup(w.Name); !isBuiltIn {
			continue
		}
		accepts := acceptor(w)
		for target, kind := range map[string]ability.Targets{
			"leader": ability.LeaderTarget, "all": ability.AllTarget, "c1": ability.ClientTarget,
			"follower": ability.NodeTarget, "random": ability.NodeTarget, "n2": ability.NodeTarget,
			"followers": ability.GroupTarget, "majority": ability.GroupTarget, "n2,n3": ability.GroupTarget,
		} {
			got := accepts(3, target) || accepts(5, target)
			if want := trait.TargetsOf(w.Name)&kind != 0; got != want {
				t.Errorf("%s with target %s: Validate accepts it: %v, Targets has it: %v", w.Name, target, got, want)
			}
		}
	}
}

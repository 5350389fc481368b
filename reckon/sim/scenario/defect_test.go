package scenario

import (
	"errors"
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// churn injects faults so often that leaders change all the time, some of them with a log that is written late.
var churn = []Kind{Isolate, Kill, Freeze, OneWay, Split, SlowDisk}

// Each planted defect is found by trials of consecutive seeds, and named by an invariant or check
// that it breaks. seeds is how many it took when this was written; twice as many may be needed
// after a change that draws other scenarios.
var defects = []struct {
	trial Trial
	seeds uint64
	names []string
}{
	{Trial{Defect: etcdmodel.VoteBeforeSync}, 1, []string{invariant.VoteDurable}},
	{Trial{Defect: etcdmodel.AckBeforeSync}, 1, []string{invariant.EntryDurable, invariant.CommitDurable}},
	{Trial{Defect: etcdmodel.SkipTerm}, 1, []string{invariant.VoteDurable, invariant.EntryDurable}},
	{Trial{Defect: etcdmodel.KeepConflicts}, 2, []string{invariant.EntryDurable, invariant.LogMatching, invariant.StateMachineSafety}},
	{Trial{Defect: etcdmodel.LocalReads}, 1, []string{"linearizable"}},
	{Trial{Defect: etcdmodel.SkipReplay}, 1, []string{invariant.StateMachineSafety}},
	{Trial{Defect: etcdmodel.AcceptDuplicates}, 1, []string{"durable"}},
	{Trial{Defect: etcdmodel.NeverCompacts}, 5, []string{world.Leak}},
	{Trial{Defect: etcdmodel.SkipDirSync}, 1, []string{invariant.EntryDurable, invariant.CommitDurable, invariant.VoteDurable}},
	{Trial{Defect: etcdmodel.SkipOpenSync, Injections: 40, Kinds: []Kind{Kill, SlowDisk}}, 132, []string{invariant.EntryDurable, invariant.CommitDurable}},
	{Trial{Defect: etcdmodel.CountEarlierTerms, Nodes: 3, Injections: 60, Kinds: churn}, 138, []string{
		invariant.LeaderCompleteness,
	}},
	{Trial{Kinds: append(survivableKinds(), Twin, Twin, Twin)}, 14, []string{
		invariant.CommitDurable, invariant.ElectionSafety, invariant.LeaderCompleteness, invariant.StateMachineSafety,
	}},
}

func TestPlantedDefectsAreFound(t *testing.T) {
	for _, tt := range defects {
		name := string(tt.trial.Defect)
		if name == "" {
			name = string(Twin)
		}
		t.Run(name, func(t *testing.T) {
			first := uint64(0)
			if tt.seeds > 20 && !testenv.Exhaustive() {
				first = tt.seeds - 10
			}
			for seed := first; seed < 2*tt.seeds+10; seed++ {
				tt.trial.Seed = seed
				_, err := tt.trial.Run()
				var f *world.Failure
				if !errors.As(err, &f) || f.Name == world.Panicked {
					continue // raft noticed that something is wrong before an invariant could say what
				}
				if !slices.Contains(tt.names, f.Name) {
					t.Errorf("breaks %q, want one of %q: %v", f.Name, tt.names, err)
				}
				t.Logf("seed %d of %d: %v", seed-first+1, tt.seeds-first, err)
				return
			}
			t.Errorf("not found by %d seeds", 2*tt.seeds+10)
		})
	}
}

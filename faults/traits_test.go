package faults_test

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

func newFaultOf(w reckon.Word[reckon.Fault]) reckon.Fault {
	return w.New(pflag.NewFlagSet(w.Name, pflag.ContinueOnError))
}

func TestEveryFaultDescribesItself(t *testing.T) {
	for _, w := range reckon.Faults.All() {
		if !w.BuiltIn {
			t.Errorf("%s must call register, not reckon.Faults.Register", w.Name)
		}
		assert.NotEmpty(t, w.Summary, "%s needs a Summary of at most 54 characters, got %q", w.Name, w.Summary)
		assert.LessOrEqual(t, len(w.Summary), 54,
			"%s needs a Summary of at most 54 characters, got %q", w.Name, w.Summary)
		if got := trait.GroupOf(w.Name).Name; got != cmp.Or(string(w.Group), "other") {
			t.Errorf("%s is listed under %q, want %q", w.Name, got, w.Group)
		}
	}
}

// A stored run is checked against the injections that its seed draws. The digest is that of release 0bbb9f19.
func TestDrawsOfStoredRunsAreKept(t *testing.T) {
	digest := sha256.New()
	for _, name := range []string{"churn", "random"} {
		w, err := reckon.Faults.Lookup(name)
		require.NoError(t, err)
		for i := range 24 {
			s := setting([]int{3, 5}[i%2], 10*time.Minute)
			s.Simulated = i%3 == 0 || name == "random"
			s.Disk = []reckon.DiskKind{"", reckon.DiskFS, reckon.DiskBlock}[i/8]
			for _, k := range newFaultOf(w).Strikes(s, seed.Stream(uint64(i), name)) {
				fmt.Fprintln(digest, k.Word, k.From, k.To)
			}
		}
	}
	if got, want := fmt.Sprintf("%.8x", digest.Sum(nil)), "0d0a3227c7fd9082"; got != want {
		t.Errorf("digest of the draws: got %s, want %s; a new fault must call register, "+
			"and must not join the list of drawn faults", got, want)
	}
}

// A fault that claims to heal itself injects something in a run without workers, and heals it before the load ends.
func TestFaultsHealThemselves(t *testing.T) {
	claims := 0
	for _, w := range reckon.Faults.All() {
		f := newFaultOf(w)
		if h, ok := f.(reckon.SelfHealing); !ok || !h.HealsItself() {
			continue
		}
		claims++
		assert.True(t, healsInTime(w.Name, f), "%s claims to heal itself, and does not", w.Name)
		assert.False(t, trait.Has(w.Name, reckon.Irreversible), "%s claims to heal itself, and does not", w.Name)
	}
	if claims < 15 {
		t.Errorf("got %d faults that heal themselves, want at least 15", claims)
	}
}

func healsInTime(name string, f reckon.Fault) bool {
	for _, nodes := range []int{3, 5} {
		s := setting(nodes, time.Minute)
		s.HasWorkers = false
		if f.(reckon.Validator).Validate(s) != nil {
			continue
		}
		planned := f.Strikes(s, seed.Stream(1, name))
		return len(planned) > 0 && !slices.ContainsFunc(planned, func(k reckon.Strike) bool { return k.To >= s.Duration })
	}
	return false
}

func TestUntargetedFaultsRefuseATarget(t *testing.T) {
	for _, w := range reckon.Faults.All() {
		if _, target := nodesAndTargets(w); (trait.TargetsOf(w.Name) == 0) != (target == "") {
			t.Errorf("%s takes the targets %q; its method Targets must agree with its Validate", w.Name, target)
		}
	}
}

// Stored runs did not draw a fault whose size was then refused.
func TestExtremeSizesAreNotDrawn(t *testing.T) {
	for flag, fault := range map[string]string{
		"fault-loss=0": "lossy", "fault-loss=100": "lossy", "disk-delay=0": "slow-disk", "disk-share=0": "failing-disk",
		"power-cuts=0": "power-cut",
	} {
		for line, want := range map[string]bool{"": true, " --" + flag: false} {
			f, s, err := parseLine(t, "churn --duration=1h --disk=block"+line)
			require.NoError(t, err)
			isFault := func(k reckon.Strike) bool { return k.Word == fault }
			if got := slices.ContainsFunc(f.Strikes(s, seed.Stream(1, "churn")), isFault); got != want {
				t.Errorf("churn%s draws %s: got %v, want %v", line, fault, got, want)
			}
		}
	}
}

// Stored runs with --cut link-down did not draw intermittent-full, which then refused it.
func TestAFlappingInterfaceIsNotDrawn(t *testing.T) {
	for mode, want := range map[string]bool{"drop": true, "link-down": false} {
		f, s, err := parseLine(t, "churn --duration=1h --cut="+mode)
		require.NoError(t, err)
		flaps := func(k reckon.Strike) bool { return k.Word == "intermittent-full" }
		if got := slices.ContainsFunc(f.Strikes(s, seed.Stream(1, "churn")), flaps); got != want {
			t.Errorf("churn --cut %s draws intermittent-full: got %v, want %v", mode, got, want)
		}
	}
}

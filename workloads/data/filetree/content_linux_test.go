package filetree

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
	"github.com/reckon-bench/reckon/workloads/kibishii"
)

// A file with two damages counts once, also when the list of damaged files is full.
func TestDamagedFileCountsOnce(t *testing.T) {
	const files = kibishii.MaxDamage + 3
	var report damage.Report
	for i := range files {
		d := damage.Damage{Path: fmt.Sprint("file", i), Kind: damage.Extra}
		report.Damage = append(report.Damage, d, d)
	}
	tr, err := tree.New(tree.Spec{Seed: 1, Files: 1, Size: 100}, 0)
	require.NoError(t, err)
	view, err := tr.At(0)
	require.NoError(t, err)
	var r kibishii.Result
	addDamage(&r, &report, view)
	if r.ExtraFiles != files || len(r.Damage) != kibishii.MaxDamage || r.MoreDamage != 3 {
		t.Errorf("%d files counted, %d listed and %d more; want %d, %d and 3",
			r.ExtraFiles, len(r.Damage), r.MoreDamage, files, kibishii.MaxDamage)
	}
}

// After a crash, a tree may be at the completed pass or anywhere after it, but not before.
func TestFileTreeAfterACrash(t *testing.T) {
	spec, err := parseTree("size=1MiB,change_rate=0.3")
	require.NoError(t, err)
	f := &fileTree{Spec: spec, Generations: 10}
	root := t.TempDir()
	run := func(ctx context.Context, cmd kibishii.Command, pass int32) (kibishii.Result, error) {
		return f.RunCommand(ctx, cmd, root, kibishii.Spec{Pass: pass}, kibishii.Options{Snapshot: true})
	}
	_, err = run(t.Context(), kibishii.CmdGenerate, 2)
	require.NoError(t, err)
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	for _, state := range []string{"at rest", "interrupted"} {
		for completed := int32(1); completed <= 3; completed++ {
			r, err := run(t.Context(), kibishii.CmdVerify, completed)
			if err != nil || r.VerifiedFiles == 0 || (len(r.Damage) > 0) != (completed == 3) {
				t.Errorf("%s, after pass %d was completed: %v, %v, %v", state, completed, r, r.Damage, err)
			}
		}
		if _, err := run(cancelled, kibishii.CmdGenerate, 3); err == nil {
			t.Fatal("the generate was not interrupted")
		}
	}
}

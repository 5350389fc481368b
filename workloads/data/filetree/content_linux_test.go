package filetree

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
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
	assert.Equal(t, int64(files), r.ExtraFiles)
	assert.Len(t, r.Damage, kibishii.MaxDamage)
	assert.Equal(t, int64(3), r.MoreDamage)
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
			assert.NoError(t, err, "%s, after pass %d was completed", state, completed)
			assert.NotZero(t, r.VerifiedFiles, "%s, after pass %d was completed", state, completed)
			assert.Equal(t, completed == 3, len(r.Damage) > 0, "%s, after pass %d was completed", state, completed)
		}
		if _, err := run(cancelled, kibishii.CmdGenerate, 3); err == nil {
			t.Fatal("the generate was not interrupted")
		}
	}
}

package workloads

import (
	"fmt"
	"testing"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
	"github.com/reckon-bench/reckon/workloads/internal/kibishii"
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
	if err != nil {
		t.Fatal(err)
	}
	view, err := tr.At(0)
	if err != nil {
		t.Fatal(err)
	}
	var r kibishii.Result
	addDamage(&r, &report, view)
	if r.ExtraFiles != files || len(r.Damage) != kibishii.MaxDamage || r.MoreDamage != 3 {
		t.Errorf("%d files counted, %d listed and %d more; want %d, %d and 3",
			r.ExtraFiles, len(r.Damage), r.MoreDamage, files, kibishii.MaxDamage)
	}
}

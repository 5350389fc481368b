//go:build unix

package results

import (
	"path/filepath"
	"testing"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

func TestGiveBackGivesRootsFilesToTheOwner(t *testing.T) {
	d, err := Create(filepath.Join(testenv.ForeignHome(t), "runs", "one"))
	must(t, err)
	must(t, d.WritePlan(PlanFile{}))
	must(t, d.Op(op(1)))
	_, err = d.Scratch("n1")
	must(t, err)
	must(t, d.Close())
	must(t, PointLatest(d.Path()))
	must(t, d.ReturnToOwner())
}

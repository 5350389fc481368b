package matrix

import (
	"os"
	"testing"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestConfigurationFileChangesOnlyItsOwnCells(t *testing.T) {
	if err := launch.Possible(); err != nil {
		testenv.Skip(t, err)
	}
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("a.yaml", []byte("pre-vote: false"), 0o666))
	must(t, os.WriteFile("b.yaml", []byte("snapshot-count: 5000"), 0o666))
	f, err := matrix.Parse("m.yaml", []byte("{system: etcd, topology: simple, workload: uniform, fault: none, "+
		"flags: {etcd-config: [a.yaml, b.yaml]}}"))
	must(t, err)
	cells, err := planCells(f, simulate.Plans{})
	must(t, err)
	must(t, Prepare(index.Cells(cells), 1))
	if a, b := cells[0].Plan().Args.System, cells[1].Plan().Args.System; a != "etcd-no-pre-vote" || b != "etcd" {
		t.Errorf("the cells run %s and %s", a, b)
	}
}

package command

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// An earlierMatrix is a finished matrix of five runs, as if another version of reckon had made them. That version had
// another default for the first, read the file of the second differently, and planned other links for the third.
type earlierMatrix struct {
	t     *testing.T
	root  string
	cells []string // the directories of the runs
}

const earlierMatrixFile = `{system: etcd, topology: wan, workload: uniform, fault: none, repeats: 5, reports: on-demand,
flags: {duration: 1s, rate: 5, max-key: 2, wan-matrix: pairs.csv}}
`

func newEarlierMatrix(t *testing.T) earlierMatrix {
	t.Helper()
	m := earlierMatrix{t: t, root: t.TempDir()}
	m.write("m.yaml", earlierMatrixFile)
	m.write("pairs.csv", "from,to,rtt_ms\na,b,10\na,c,20\nb,c,30\n")
	m.matrix("m.yaml", "--simulate", "--result-location", "out")
	for i, c := range readIndex(t, m.root, "out").Cells {
		m.cells = append(m.cells, filepath.Join("out", index.CellsDir, c.Name))
		path := filepath.Join(m.cells[i], results.PlanName)
		var f results.PlanFile
		text, err := os.ReadFile(filepath.Join(m.root, path))
		if err == nil {
			err = json.Unmarshal(text, &f)
		}
		require.NoError(t, err)
		f.Versions["reckon"] = "another"
		switch i {
		case 0:
			f.Flags["client-keepalive"] = []string{"1m"}
		case 1:
			f.Flags["wan-matrix"] = []string{strings.ReplaceAll(f.Flags["wan-matrix"][0], "30", "32")}
		case 2:
			f.Shapes = nil
			f.Links[link.Path{From: "n1", To: "n2"}.String()] = "1ms"
		}
		text, _ = json.Marshal(f)
		m.write(path, string(text))
	}
	return m
}

func (m earlierMatrix) write(name, text string) {
	m.t.Helper()
	require.NoError(m.t, os.WriteFile(filepath.Join(m.root, name), []byte(text), 0o666))
}

func (m earlierMatrix) remove(name string) {
	m.t.Helper()
	require.NoError(m.t, os.RemoveAll(filepath.Join(m.root, name)))
}

// matrix runs that command, which must pass, and returns its output.
func (m earlierMatrix) matrix(args ...string) string {
	m.t.Helper()
	cmd := exec.Command("reckon", append([]string{"matrix"}, args...)...)
	cmd.Dir = m.root
	out, err := cmd.CombinedOutput()
	require.NoError(m.t, err, "%v: %v\n%s", args, err, out)
	return string(out)
}

func (m earlierMatrix) want(when, out string, parts ...string) {
	m.t.Helper()
	for _, part := range parts {
		if !strings.Contains(out, part) {
			m.t.Errorf("%s: got %s\nwant %q in it", when, out, part)
		}
	}
}

func TestOnlyAMatrixThatContinuesGetsTodaysMeaning(t *testing.T) {
	t.Parallel()
	m := newEarlierMatrix(t)
	why := []string{
		"the default of --client-keepalive has changed; that sets aside 1 run\n",
		"reckon's reading of pairs.csv has changed; that sets aside 1 run\n",
		"reckon's plan of the links of etcd wan uniform none has changed; that sets aside 1 run\n",
	}
	m.want("finished", m.matrix("m.yaml", "--resume", "out", "--dry-run"), "keeps 5 runs, adds 0, sets aside 0")

	m.write("edited.yaml", earlierMatrixFile+"# a comment\n")
	out := m.matrix("edited.yaml", "--resume", "out", "--dry-run")
	m.want("edited", out, append(why, "keeps 2 runs, adds 3, sets aside 3")...)

	pairs, err := os.ReadFile(filepath.Join(m.root, "pairs.csv"))
	require.NoError(t, err)
	m.write("pairs.csv", "no plan can be made of this")
	m.want("redrawn", m.matrix("--resume", "out"), "pairs.csv has changed, and the matrix keeps 5 runs")
	m.write("pairs.csv", strings.Replace(string(pairs), "10", "12", 1))
	out = m.matrix("m.yaml", "--resume", "out", "--dry-run")
	m.want("another input", out, "pairs.csv has changed; that sets aside 5 runs")

	m.write("pairs.csv", string(pairs))
	if out := m.matrix("--resume", "out", "--dry-run"); strings.Contains(out, "has changed") {
		t.Errorf("the input is as it was: got %s, want no warning", out)
	}
	m.remove(m.cells[4])
	m.want("unfinished", m.matrix("--resume", "out"), append(why, "keeps 1 run, adds 4, sets aside 3")...)
	m.want("continued", m.matrix("m.yaml", "--resume", "out", "--dry-run"), "keeps 5 runs, adds 0, sets aside 0")
}

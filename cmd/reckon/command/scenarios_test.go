package command

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

var studies = testenv.Path("scripts/studies") + "/"

// A fault with a published result is measured on each cluster size that it fits. Any other joins the study through
// `others` if it fits the short runs, so a new fault needs no row.
func TestScenariosAreComplete(t *testing.T) {
	t.Parallel()
	measured := map[string]bool{}
	cells, err := planned(studies + "scenarios/scenarios.yaml")
	require.NoError(t, err)
	for _, c := range cells {
		measured[fmt.Sprint(c.Args.System, " ", c.Args.Fault, " ", c.Flags["number-nodes"][0])] = true
	}
	published := map[string]string{} // the numbers of nodes of each fault
	for _, row := range literature(t) {
		published[row[0]] = row[1]
	}
	words := 0
	for _, w := range reckon.RealFaults() {
		nodes, ok := published[w.Name]
		if !ok {
			continue
		}
		words++
		var can []string
		for _, n := range []string{"3", "5"} {
			if plans(w.Name, n) {
				can = append(can, n)
			}
			for _, system := range []string{"etcd", "etcd-no-pre-vote"} {
				if key := fmt.Sprint(system, " ", w.Name, " ", n); measured[key] != plans(w.Name, n) {
					t.Errorf("%s: has a cell in scenarios.yaml: %t, want %t", key, measured[key], !measured[key])
				}
			}
		}
		if nodes != strings.Join(can, " ") {
			t.Errorf("%s has rows for %s nodes, and can be with %q", w.Name, nodes, can)
		}
	}
	assert.Equal(t, len(published), words, "%d of the %d words in the table are faults", words, len(published))
	assert.GreaterOrEqual(t, words, 20, "%d of the %d words in the table are faults", words, len(published))
}

// asked are the flags without which a fault cannot be.
var asked = map[string]string{"cut": `, fault-between: "leader,nodes"`, "shape": `, fault-between: "leader,nodes", fault-latency: 50ms`}

// plans reports whether the fault can be on so many nodes.
func plans(fault, nodes string) bool {
	text := fmt.Sprintf("system: etcd\ntopology: simple\nworkload: uniform\nfault: %s\nflags: {number-nodes: %s, link-latency: 2ms%s}\n", fault, nodes, asked[fault])
	f, err := matrix.Parse("one", []byte(text))
	if err != nil {
		return false
	}
	cells, err := f.Cells()
	return err == nil && f.Plan(cells) == nil
}

func literature(t *testing.T) (rows [][]string) {
	text, err := os.ReadFile(studies + "scenarios/literature.tsv")
	require.NoError(t, err)
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		row := strings.Split(strings.TrimSpace(line), "\t")
		if len(row) != 3 {
			t.Fatalf("%q has %d fields, want 3", line, len(row))
		}
		rows = append(rows, row)
	}
	return rows
}

// What a table is made of: columns by name, medians with their ranges, what never came back, and
// runs that are no result.
func TestScenariosTable(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		return path
	}
	says := write("says.tsv", "# a comment\nnone\t3\tnothing\nleader\t3 5\tone election\nconstrained\t5\tdown until the heal\n")
	head := "fault,number-nodes,system,verdict,reason,ttr_ms,ttr_censored,ok_ratio,leader_changes,in_fault_gap_ms,in_fault_lasted,at_heal_gap_ms,at_heal_leader_changes,at_heal_lasted,unavailability_ms,client_gap_ms,member_gap_ms,good_ratio_during,after_heal_ms\n"
	a := write("a.csv", head+
		`leader,3,etcd,valid,"a ""word"", and another",1000.4,false,0.95,1,1000.4,false,20,0,false,1,1010,4100,0.95,`+"\n"+
		`leader,3,etcd,valid,fine,900,false,0.96,1,900,false,30,0,false,1,910,4000,0.96,`+"\n"+
		`leader,3,etcd,valid,fine,1200,false,0.91,2,1100,false,1200,1,false,1,1210,4200,0.91,`+"\n"+
		`leader,3,etcd,harness,"lagged, much",1,false,0.1,9,1,false,1,1,false,1,5000,6000,0.5,`+"\n"+
		`leader,5,etcd-no-pre-vote,invalid,lost,800,false,0.9,1,800,false,,,false,1,5000,6000,0.5,`+"\n")
	b := write("b.csv", head+
		`none,3,etcd,valid,fine,,false,1,0,,,,,,12.6,20,30,,`+"\n"+
		`new,5,etcd,valid,fine,0,false,1,0,5,false,5,0,false,1,5000,6000,0.5,`+"\n"+
		`new,3,etcd,valid,fine,3,false,1,0,3,false,3,0,false,1,5000,6000,0.5,`+"\n"+
		`new,5,etcd,valid,fine,7,false,1,0,7,false,7,0,false,1,5000,6000,0.5,`+"\n"+
		`constrained,5,etcd,valid,fine,,true,0.5,0,4000,true,4000,0,true,1,5000,6000,0.5,`+"\n"+
		`constrained,5,etcd,valid,fine,,true,0.6,1,4000,true,1000,1,false,1,5000,6000,0.5,1000`+"\n"+
		`constrained,5,etcd,valid,fine,2000,false,0.7,1,2000,false,40,0,false,1,5000,6000,0.5,`+"\n")
	out, err := exec.Command("awk", "-v", "full="+filepath.Join(dir, "full.tsv"), "-f", studies+"csv.awk", "-f", studies+"scenarios/table.awk", says, a, b).CombinedOutput()
	require.NoError(t, err, "%s", out)
	_, got, _ := strings.Cut(string(out), "| --- |\n")
	want := strings.Join([]string{
		"| `leader` | 3 | 4, 1 without a result; none | 1000 (900 to 1200) |  | one election |",
		"| `constrained` | 5 | 3; none | the end (2000 to the end) |  | down until the heal |",
		"",
	}, "\n")
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	full, err := os.ReadFile(filepath.Join(dir, "full.tsv"))
	require.NoError(t, err)
	_, got, _ = strings.Cut(string(full), "\n")
	want = strings.ReplaceAll(strings.Join([]string{
		"none|3|on|1|0|13|||20|30|100.0%|nothing",
		"leader|3|on|4, 1 without a result|1 (1 to 2); at the heal 0 (0 to 1)|1000 (900 to 1100)|30 (20 to 1200)|1000 (900 to 1200)|1010 (910 to 1210)|4100 (4000 to 4200)|95.0% (91.0% to 96.0%)|one election",
		"leader|5|off|1, 1 INVALID|1|800||800|5000|6000|50.0%|one election",
		"constrained|5|on|3|1 (0 to 1); at the heal 0 (0 to 1)|4000 (2000 to 4000), until the heal in 2|1000 (40 to 4000), until the end in 1|the end (2000 to the end)|5000|6000|50.0%|down until the heal",
		"new|3|on|1|0|3|3|3|5000|6000|50.0%|nothing is published",
		"new|5|on|2|0|5 (5 to 7)|5 (5 to 7)|0 (0 to 7)|5000|6000|50.0%|nothing is published",
		"",
	}, "\n"), "|", "\t")
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	missing := write("c.csv", "fault,system\nleader,etcd\n")
	out, err = exec.Command("awk", "-f", studies+"csv.awk", "-f", studies+"scenarios/table.awk", says, missing).CombinedOutput()
	assert.Error(t, err, "without a column")
	assert.Contains(t, strings.Fields(string(out)), "number-nodes", "without a column")
}

// The tables of the studies of disks count power cuts and changes of leader as the matrices have them, and leave out runs without a result.
func TestDiskTables(t *testing.T) {
	path := filepath.Join(t.TempDir(), "matrix.csv")
	table := func(rows ...string) string {
		t.Helper()
		require.NoError(t, os.WriteFile(path, []byte(strings.Join(rows, "\n")+"\n"), 0o666))
		out, err := exec.Command("awk", "-f", studies+"csv.awk", "-f", studies+"disks/table.awk", path).CombinedOutput()
		require.NoError(t, err, "%s", out)
		return string(out)
	}
	got := table("system,fault,fault-target,number-nodes,power-cuts,ok,run_verdict,reason",
		"etcd,power-cut,,1,130,1000,valid,", "etcd,power-cut,,1,130,2234567,valid,", "etcd,power-cut,all,3,40,5,invalid,\"a, b\"", "etcd,power-cut,,1,130,7,harness,")
	for _, want := range []string{"| etcd | 1 | the leader | 260 | 2,235,567 | 0 |", "| etcd | 3 | all at once | 40 | 5 | 1 |"} {
		if !strings.Contains(got, want+"\n") {
			t.Errorf("want %s in\n%s", want, got)
		}
	}
	got = table("system,fault,disk-delay,in_fault_leader_changes,run_verdict",
		"etcd@v3.5,slow-disk,1s,2,valid", "etcd,slow-disk,1s,0,valid", "etcd,slow-disk,500ms,0,valid", "etcd,slow-disk,500ms,1,valid", "etcd,slow-disk,500ms,1,harness")
	want := "| each flush takes longer by | etcd@v3.5 | etcd |\n| --- | --- | --- |\n| 500ms |  | 1 of 2 (9 to 91 %) |\n| 1s | 1 of 1 (21 to 100 %) | 0 of 1 (0 to 79 %) |\n"
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

package gate

import (
	"fmt"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// nightOf returns a night of the matrix file with these further keys. Its runs have three nodes by default.
func nightOf(t *testing.T, name, keys string) *night {
	w := &nightly{TB: t, root: t.TempDir()}
	if !strings.HasPrefix(keys, "topology") {
		keys = "topology: simple, fault: none, " + keys
	}
	f, err := matrix.ParseStored(name, []byte("{system: etcd, workload: uniform, "+keys+"}"))
	w.must(err)
	cells, err := f.Cells()
	w.must(err)
	for _, cell := range cells {
		file := results.PlanFile{Format: results.CurrentFormat}
		file.Flags = plan.Flags{"number-nodes": {"3"}}
		maps.Copy(file.Flags, cell.Flags)
		w.write(filepath.Join(w.root, index.CellsDir, cell.Name), results.PlanName, file)
	}
	return newNight(w.root, &index.Index{File: name, Dimensions: matrix.Dimensions(cells), Cells: index.Cells(cells)})
}

func TestWhichEditsKeepTheHistory(t *testing.T) {
	const plain, axis = "flags: {rate: 40}", "flags: {rate: 40, number-nodes: [3, 5]}"
	const both = "flags: {rate: 40}, include: [{flags: {number-nodes: 3}}]"
	const formerAxis, renamedAxis = "flags: {endpoints: [balanced, pinned]}", "flags: {balance: [pinned, balanced]}"
	const kills, spellings = "topology: simple, fault: [none, kill-n]", "topology: [simple, star], fault: none"
	for _, tc := range []struct {
		name, earlierFile, earlier, now string
		want                            []int // for each current cell, the number of the earlier one, or 0
	}{
		{"a new axis", "m.yaml", plain, axis, []int{1, 0}},
		{"the axis is removed", "m.yaml", axis, plain, []int{1}},
		{"an axis without the default", "m.yaml", plain, "flags: {rate: 40, number-nodes: [5, 7]}", []int{0, 0}},
		{"the flag had another value", "m.yaml", "flags: {rate: 40, number-nodes: 5}", axis, []int{0, 1}},
		{"beside another axis", "m.yaml", "flags: {rate: [9, 40]}", axis, []int{2, 0}},
		{"a shared flag changes too", "m.yaml", "flags: {rate: 9}", axis, []int{1, 0}},
		{"both spellings", "m.yaml", both, both, []int{1, 2}},
		{"a flag of one fault", "m.yaml", kills, kills + ", flags: {kill-n: 2}", []int{1, 2}},
		{"its axis", "m.yaml", kills + ", flags: {kill-n: 2}", kills + ", flags: {kill-n: [1, 2]}", []int{1, 0, 2}},
		{"aliases", "m.yaml", "topology: simple, fault: leader", "topology: star, fault: kill", []int{1}},
		{"both names", "m.yaml", spellings, spellings, []int{1, 2}},
		{"another topology", "m.yaml", plain, "topology: wan, fault: none", []int{0}},
		{"a renamed axis", "m.yaml", formerAxis, renamedAxis, []int{2, 1}},
		{"a renamed axis of a renamed file", "old.yaml", formerAxis, renamedAxis, []int{2, 1}},
		{"an old night after a new one", "m.yaml", renamedAxis, formerAxis, []int{2, 1}},
		{"a renamed file", "old.yaml", plain, axis, []int{1, 0}},
		{"another file", "old.yaml", "flags: {rate: 9}", axis, []int{0, 0}},
	} {
		earlier := nightOf(t, tc.earlierFile, tc.earlier)
		now := nightOf(t, "m.yaml", tc.now)
		var got []int
		for _, g := range now.Groups() {
			number := 0
			if r := newLineage(now.resultNamed(g.Name, g.Cells[0].Args)).step(earlier, nil); r != nil {
				number = r.Cells[0].Number
			}
			got = append(got, number)
		}
		if fmt.Sprint(got) != fmt.Sprint(tc.want) {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
}

package matrix

import (
	"strings"
	"testing"
)

func TestNamedCombinations(t *testing.T) {
	const top = "{system: etcd, topology: simple, workload: uniform, fault: none, name: calm, include: "
	f, err := Parse("m.yaml", []byte(top+"[{fault: leader, name: a/b}, {fault: pause}]}"))
	if err != nil {
		t.Fatal(err)
	}
	cells, err := f.Cells()
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"1-calm-r1", "2-a_b-r1", "3-etcd-simple-uniform-pause-r1"} {
		if cells[i].Name != want {
			t.Errorf("cell %s, want %s", cells[i].Name, want)
		}
	}
	for _, include := range []string{"{fault: leader, name: calm}", "{fault: [leader, pause], name: two}"} {
		if _, err := Parse("m.yaml", []byte(top+include+"}")); err == nil || !strings.Contains(err.Error(), "several") {
			t.Errorf("%s: %v", include, err)
		}
	}
}

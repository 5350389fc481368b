package matrix

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
)

const basisHead = "system: memory\ntopology: simple\nworkload: uniform\n"

// begin returns the cells and the basis of a new matrix, as its index stores them. faults replaces the registered ones.
func begin(t *testing.T, text string, faults []string) (stored []*Cell, b *Basis) {
	t.Helper()
	f := mustParse(t, text)
	f.basis.Faults = faults
	cells, err := f.Cells()
	if err == nil {
		err = f.Plan(cells)
	}
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := json.Marshal([]any{cells, f.Basis()})
	if err == nil {
		err = json.Unmarshal(encoded, &[]any{&stored, &b})
	}
	if err != nil {
		t.Fatal(err)
	}
	return stored, b
}

func mustParse(t *testing.T, text string) *File {
	t.Helper()
	f, err := Parse("m.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestStoredMatrixKeepsItsCells(t *testing.T) {
	const all, others = "fault: all\n", "fault: others\ninclude: {fault: pause}\n"
	few := []string{"lossy", "none", "pause", "slow-link"}
	for _, tc := range []struct {
		name, text     string
		faults         []string
		hasBasis       bool
		shard          Shard
		listsAllShards bool
	}{
		{"all", all, few, true, Shard{}, true},
		{"a shard of others", others, few, true, Shard{2, 2}, true},
		{"a shard of the oldest release", all, faultsOfRelease(0, nil), false, Shard{2, 3}, true},
		{"a shard of the release before load-spike", others, faultsOfRelease(len(earlierFaults)-2, nil), false, Shard{1, 7}, true},
		{"an unknown version", all, few, false, Shard{}, true},
		{"a shard of an unknown version", all, few, false, Shard{1, 2}, false},
	} {
		text := basisHead + tc.text + "thresholds: [p50 < 1s]"
		whole, b := begin(t, text, tc.faults)
		if !tc.hasBasis {
			b = nil
		}
		want := slices.DeleteFunc(slices.Clone(whole), func(c *Cell) bool { return !tc.shard.Has(c) })
		got, err := mustParse(t, text).Restore(b, want, len(whole))
		if tc.listsAllShards {
			want = whole
		}
		isSame := func(a, b *Cell) bool { return a.Same(b) && a.Name == b.Name && len(a.Limits()) == 1 }
		if err != nil || !slices.EqualFunc(got, want, isSame) {
			t.Errorf("%s: got %d cells and %v, want the %d stored ones with their threshold",
				tc.name, len(got), err, len(want))
		}
	}
}

func TestEditedFileKeepsItsFaults(t *testing.T) {
	stored, b := begin(t, basisHead+"fault: all", []string{"none", "pause"})
	f := mustParse(t, basisHead+"fault: all\nrepeats: 2\ninclude: {fault: lossy}")
	f.Continue(b, stored, len(stored))
	cells, err := f.Cells()
	notes := strings.Join(f.Notes(), "\n")
	if err != nil || len(cells) != 6 || !strings.Contains(notes, "slow-link: the matrix was begun without it") {
		t.Errorf("got %d cells, %v and the notes %.300q, want 6 cells and a note", len(cells), err, notes)
	}
}

func TestStoredMatrixKeepsItsDefaults(t *testing.T) {
	defer func(table plan.Flags) { formerDefaults = table }(formerDefaults)
	formerDefaults = plan.Flags{"op-timeout": {"7s"}}
	for _, tc := range []struct {
		name, flags string
		age         func(b *Basis)
		want        []string // the arguments beside the seed
	}{
		{"nothing has changed", "{}", func(*Basis) {}, nil},
		{"another default", "{}", func(b *Basis) { b.Defaults["workload uniform"]["rate"] = []string{"37"} },
			[]string{"--rate=37"}},
		{"the file sets it", "{rate: 5}", func(b *Basis) { b.Defaults["workload uniform"]["rate"] = []string{"37"} },
			[]string{"--rate=5"}},
		{"a new flag", "{}", func(b *Basis) { delete(b.Defaults["run"], "op-timeout") }, []string{"--op-timeout=7s"}},
		{"a new flag that changes nothing", "{}", func(b *Basis) { delete(b.Defaults["run"], "warmup") }, nil},
		{"an earlier release", "{}", func(b *Basis) { b.Defaults = nil }, []string{"--op-timeout=7s"}},
	} {
		text := basisHead + "fault: none\nflags: " + tc.flags
		stored, b := begin(t, text, nil)
		tc.age(b)
		for session := range 2 { // the second has the basis that the first has stored
			f := mustParse(t, text)
			cells, err := f.Restore(b, stored, 1)
			if err == nil {
				err = f.Plan(cells)
			}
			if err != nil {
				t.Fatalf("%s: %v", tc.name, err)
			}
			args := slices.DeleteFunc(cells[0].Arguments(), func(arg string) bool { return arg == "--block=1.1" })
			if got := args[len(kinds) : len(args)-1]; !slices.Equal(got, tc.want) {
				t.Errorf("%s, session %d: got %q, want %q", tc.name, session+1, got, tc.want)
			}
			for _, arg := range tc.want {
				if planned := cells[0].Plan().Flags.Arguments(); !slices.Contains(planned, arg) {
					t.Errorf("%s: the plan lacks %s", tc.name, arg)
				}
			}
			b = f.Basis()
		}
	}
}

func TestEditedIndexIsRefused(t *testing.T) {
	const text = basisHead + "fault: none\nflags: {rate: [5, 6]}"
	for name, edit := range map[string]func(c *Cell){
		"seed":      func(c *Cell) { c.Seed++ },
		"flag":      func(c *Cell) { c.Flags["rate"] = []string{"7"} },
		"directory": func(c *Cell) { c.Name += "/../../x" },
		"number":    func(c *Cell) { c.Number, c.Name = 3, "3-x" },
		"twice":     func(c *Cell) { c.Number, c.Name = 2, "2-x" },
	} {
		stored, b := begin(t, text, nil)
		edit(stored[0])
		if _, err := mustParse(t, text).Restore(b, stored, 2); err == nil {
			t.Errorf("%s: the edit was accepted", name)
		}
	}
}

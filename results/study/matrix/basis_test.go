package matrix

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const basisHead = "system: memory\ntopology: simple\nworkload: uniform\n"

// begin returns the cells and the basis of a new matrix, as its index stores them.
func begin(t *testing.T, text string) (stored []*Cell, b *Basis) {
	t.Helper()
	f := mustParse(t, text)
	cells, err := f.Cells()
	if err == nil {
		err = f.Plan(cells)
	}
	require.NoError(t, err)
	encoded, err := json.Marshal([]any{cells, f.Basis()})
	if err == nil {
		err = json.Unmarshal(encoded, &[]any{&stored, &b})
	}
	require.NoError(t, err)
	return stored, b
}

func mustParse(t *testing.T, text string) *File {
	t.Helper()
	f, err := Parse("m.yaml", []byte(text))
	require.NoError(t, err)
	return f
}

func TestStoredMatrixKeepsItsCells(t *testing.T) {
	const (
		limit = "\nthresholds: [p50 < 1s]"
		all   = basisHead + "fault: all" + limit
		few   = basisHead + "fault: [leader, none, pause]" + limit // what an earlier release made of all
	)
	for _, tc := range []struct {
		name, begun    string
		shard          Shard
		listsAllShards bool
	}{
		{"the same faults", all, Shard{}, true},
		{"a shard of the same faults", all, Shard{2, 2}, true},
		{"fewer faults", few, Shard{}, true},
		{"a shard of fewer faults", few, Shard{1, 2}, false},
	} {
		whole, b := begin(t, tc.begun)
		want := slices.DeleteFunc(slices.Clone(whole), func(c *Cell) bool { return !tc.shard.Has(c) })
		got, err := mustParse(t, all).Restore(b, want, len(whole))
		if tc.listsAllShards {
			want = whole
		}
		isSame := func(a, b *Cell) bool { return a.Same(b) && a.Name == b.Name && len(a.Limits()) == 1 }
		assert.NoError(t, err, "%s: want the %d stored ones with their threshold", tc.name, len(want))
		assert.True(t, slices.EqualFunc(got, want, isSame),
			"%s: got %d cells and %v, want the %d stored ones with their threshold", tc.name, len(got), err, len(want))
	}
}

func TestOnlyAStoredFileHasTheFormerNameOfAFlag(t *testing.T) {
	const text = basisHead + "fault: none\nflags: {endpoints: pinned}"
	_, err := Parse("m.yaml", []byte(text))
	assert.ErrorContains(t, err, `now called "balance"`, "a new file: want a refusal with the flag's name")
	f, err := ParseStored("m.yaml", []byte(text))
	require.NoError(t, err)
	cells, err := f.Cells()
	require.NoError(t, err)
	require.NoError(t, f.Plan(cells))
	args := cells[0].Arguments()
	assert.True(t, cells[0].Plan().Setting.Pinned, "a stored file: want pinned clients")
	assert.Contains(t, args, "--balance=pinned", "a stored file: want pinned clients")
}

func TestEditedIndexIsRefused(t *testing.T) {
	const text = basisHead + "fault: none\nflags: {rate: [5, 6]}"
	for name, edit := range map[string]func(c *Cell){
		"seed":      func(c *Cell) { c.Seed++ },
		"flag":      func(c *Cell) { c.Flags["rate"] = []string{"7"} },
		"directory": func(c *Cell) { c.Name += "/../../x" },
		"number": func(c *Cell) {
			c.Number = 3
			c.Name = "3-x"
		},
		"twice": func(c *Cell) {
			c.Number = 2
			c.Name = "2-x"
		},
	} {
		stored, b := begin(t, text)
		edit(stored[0])
		if _, err := mustParse(t, text).Restore(b, stored, 2); err == nil {
			t.Errorf("%s: the edit was accepted", name)
		}
	}
}

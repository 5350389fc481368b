// Package matrix reads a matrix file and plans its cells. It is pure: it runs nothing and writes
// nothing.
//
//	f, err := matrix.Read("nightly.yaml")
//	cells, err := f.Cells()       // one cell a combination and repeat
//	err = f.Plan(cells)           // refuses combinations that cannot be run
//
// A cell is one run: four arguments, flags, a repeat, and a seed that is derived from the file's seed
// and from what the cell is. The order of the cells is shuffled with the file's seed, so that a
// machine that drifts (it warms up, a neighbour becomes busy) does not show as a difference between
// two columns.
//
// Adding cells does not change the seeds of the others. Unless the file sets a leader, the nodes lead in turn, and
// each repeat has the same first leader in every row. With blocks and three nodes, a random target is the leader in
// one of three repeats.
//
// A fault from "all" or "others" is left out if it fits no combination; if it fits only some, the file must exclude the
// rest. With trials, those that plant damage are expected to fail. A flag that no cell takes is an error. A cell is not
// run if its links are too slow for a leader or for reckon's clients, or if it has one node and balances to a follower.
// The file is refused if a threshold, an expectation or a gate applies to such a cell.
//
// Below it, package index holds the outcomes of cells, package report renders an index for people
// and for CI, and package campaign runs the cells and keeps the matrix's directory.
package matrix

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// Kinds returns the kinds of a run's four arguments, in order.
func Kinds() []string { return slices.Clone(kinds) }

var kinds = []string{"system", "topology", "workload", "fault"}

// A File is a parsed matrix file.
type File struct {
	Name string // the path as it was given
	Text []byte
	Seed uint64
	// StatesSeed is set if the text has the key seed.
	StatesSeed bool
	// StatesRepeats is set if the text has the key repeats at its top level.
	StatesRepeats bool
	// Simulated has the cells run in virtual time. It is set before Cells is called.
	Simulated bool
	// Secrets has the real values of the commands that Masked has masked.
	Secrets plan.Secrets
	// Aliases has the other names by which the file calls flags, by flag.
	Aliases flags.TypedAliases

	unmaskedSum   string // of the text before Masked
	dropsOverlaps bool   // see Basis.OverlapsApply

	basis        Basis
	products     []product // the file's own product first, then those that it includes
	exclude      []where
	thresholds   []threshold
	figures      []plotspec.Spec
	selections   []where  // of the figures
	invalid      []where  // cells that are expected to be invalid
	notes        []string // see Notes
	planWarnings []string
	warnings     []string // about the file's text
	onDemand     bool     // runs that pass are not drawn
	pair         string   // the argument or flag in which cells may differ that have the same seed; "" for none

	wantsBlocks *bool // the key blocks; nil if the file lacks it
}

// Sum returns the SHA-256 of the file's text, which identifies the file wherever it is stored.
func (f *File) Sum() string {
	sum := sha256.Sum256(f.Text)
	return hex.EncodeToString(sum[:])
}

// Notes returns the faults that the last call of Cells left out of `all` and `others`, a line
// each with the reason. After Plan, it also says how the files that the cells name were read. Warnings about the
// file's text come first.
func (f *File) Notes() []string { return slices.Concat(f.warnings, f.notes, f.planWarnings) }

// A product is all combinations of some axes.
type product struct {
	axes      []axis // the four arguments, then flags in the order of the file
	repeats   int
	label     string // the name that the file gives to its one combination; "" for none
	trials    bool   // a fault that `all` or `others` brings runs with its own trial where it cannot run as the product says
	invalid   bool   // every cell must be invalid: it is the trial of a fault that plants damage
	include   bool   // it is one that the file includes, to which exclusions do not apply
	entry     int    // the index of the file's product that it is, or that it was expanded from
	line      int
	simulated bool // its cells run in virtual time
}

// An axis is an argument or flag with the values that it takes in turn.
type axis struct {
	name   string
	values []value
	set    string // allFaults or otherFaults: registered faults that come after the values; "" for none
	line   int
}

// A value is what an argument or flag is set to: one text, or several for a flag that may be repeated.
type value []string

func (v value) String() string { return strings.Join(v, " ") }

// isArgAxis reports whether the axis is one of the four arguments.
func isArgAxis(name string) bool { return slices.Contains(kinds, name) }

// axis returns the product's axis of that name.
func (p product) axis(name string) (axis, bool) {
	i := slices.IndexFunc(p.axes, func(a axis) bool { return a.name == name })
	if i < 0 {
		return axis{}, false
	}
	return p.axes[i], true
}

// names returns all arguments and flags that the file sets, in order.
func (f *File) names() []string {
	names := slices.Clone(kinds)
	for _, b := range f.products {
		for _, a := range b.axes {
			if !slices.Contains(names, a.name) {
				names = append(names, a.name)
			}
		}
	}
	return names
}

// values returns all values that the argument or flag may take in the file.
func (f *File) values(name string) (all []string) {
	seen := map[string]bool{}
	add := func(v string) {
		if !seen[v] {
			seen[v] = true
			all = append(all, v)
		}
	}
	for _, b := range f.products {
		a, _ := b.axis(name)
		for _, v := range a.values {
			for _, one := range f.dependentValues(name, v.String()) {
				add(one)
			}
		}
		if a.set != "" {
			for _, w := range registeredFaults() {
				add(w)
			}
		}
	}
	return all
}

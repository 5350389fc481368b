package command

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/version"
	"golang.org/x/mod/semver"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// The matrix of every night, and that of the older versions of etcd.
var nightlyFile, olderFile = testenv.Path("scripts/nightly.yaml"), testenv.Path("scripts/nightly-older.yaml")

// nightlyCells returns the cells of a week, which all tests share: planning them takes seconds.
func nightlyCells(t *testing.T) []*matrix.Cell {
	t.Helper()
	cells, err := plannedNightly()
	require.NoError(t, err)
	return cells
}

var plannedNightly = sync.OnceValues(func() ([]*matrix.Cell, error) {
	builtIn, err := planned(nightlyFile)
	older, olderErr := planned(olderFile)
	return slices.Concat(builtIn, older), errors.Join(err, olderErr)
})

// planned returns the cells of a matrix's file, all of them planned.
func planned(file string) ([]*matrix.Cell, error) {
	f, err := matrix.Read(file)
	if err != nil {
		return nil, err
	}
	cells, err := f.Cells()
	if err != nil {
		return nil, err
	}
	return cells, f.Plan(cells)
}

// The matrix of every night has exactly those cells of the week that need no older etcd.
func TestNightlyPlans(t *testing.T) {
	t.Parallel()
	out, err := exec.Command(commandLink(t), "matrix", nightlyFile, "--dry-run").CombinedOutput()
	builtIn := slices.DeleteFunc(slices.Clone(nightlyCells(t)), func(c *matrix.Cell) bool {
		return strings.HasPrefix(c.Args.System, "etcd@")
	})
	want := fmt.Sprintf("  %d cells, about ", len(builtIn))
	assert.NoError(t, err)
	assert.Contains(t, string(out), want)
}

// Every fault runs in the nightly: those that it does not name by `others`, with the flags of
// all or with their own trials.
func TestNightlyHasEveryFault(t *testing.T) {
	t.Parallel()
	cells := nightlyCells(t)
	for _, w := range reckon.RealFaults() {
		if !slices.ContainsFunc(cells, func(c *matrix.Cell) bool { return slices.Contains(strings.Split(c.Args.Fault, ","), w.Name) }) {
			t.Errorf("scripts/nightly.yaml has no cell with the fault %s: it cannot be planned with the flags there, and needs a Trial of its own", w.Name)
		}
	}
}

// An etcd that never fails over serves again at the heal, and must have missed its limit by then.
func TestNightlyFaultsOutlastTheirLimits(t *testing.T) {
	t.Parallel()
	limited := 0
	for _, c := range nightlyCells(t) {
		for _, limit := range c.Limits() {
			if limit.Measure.Called() != "ttr" {
				continue
			}
			limited++
			text, _ := c.Value("fault-for")
			if length, _ := time.ParseDuration(text); float64(length.Milliseconds()) <= limit.Limit {
				t.Errorf("%s: got fault-for %q, want more than %v ms", c.Name, text, limit.Limit)
			}
		}
	}
	if limited == 0 {
		t.Error("no cell has a limit on ttr")
	}
}

// An axis is one of the four arguments, with the values that are to meet those of the others.
type axis struct {
	name   string
	values []string
}

// Each value of each argument meets each of the others' in a cell, where a run of the two would be
// planned. Only simple and wan meet every fault, so another topology needs three cells: one on each version of etcd.
func TestNightlyIsPairwise(t *testing.T) {
	t.Parallel()
	var cells []*matrix.Cell
	for _, c := range nightlyCells(t) {
		if !c.MustFail { // of planted damage the newest alone is enough
			cells = append(cells, c)
		}
	}
	var faults, topologies []string
	for _, w := range reckon.RealFaults() {
		if !planted(w.Name, nightlyCells(t)) {
			faults = append(faults, w.Name)
		}
	}
	for _, w := range reckon.Topologies.All() {
		topologies = append(topologies, w.Name)
	}
	axes := []axis{
		{"system", append([]string{"etcd"}, olderEtcds(cells)...)},
		{"topology", topologies},
		{"workload", []string{"uniform", "uniform,kibishii"}},
		{"fault", faults},
	}
	for i, a := range axes {
		for _, b := range axes[i+1:] {
			for _, x := range a.values {
				if a.name == "topology" && b.name == "fault" && x != "simple" && x != "wan" {
					continue
				}
				for _, y := range b.values {
					if !meet(cells, a.name, x, b.name, y) && fits(cells, a.name, x, b.name, y) {
						t.Errorf("no cell of scripts/nightly*.yaml has %s %s with %s %s", a.name, x, b.name, y)
					}
				}
			}
		}
	}
	for _, fault := range faults {
		topology := "simple"
		w, err := reckon.Faults.Lookup(fault)
		require.NoError(t, err)
		if f, ok := w.New(pflag.NewFlagSet(fault, pflag.ContinueOnError)).(reckon.Trialer); ok {
			topology = cmp.Or(f.Trial().Topology, topology) // which it needs
		}
		if !slices.ContainsFunc(cells, func(c *matrix.Cell) bool {
			return c.Args.System == "etcd" && c.Args.Topology == topology && c.Args.Fault == fault
		}) {
			t.Errorf("%s is not injected into the newest etcd on %s", fault, topology)
		}
	}
}

// planted reports whether the fault is damage: it stands in cells that must fail, and in no other of
// the same system.
func planted(fault string, cells []*matrix.Cell) bool {
	etcd := func(c *matrix.Cell) bool { return c.Args.System == "etcd" && c.Args.Fault == fault }
	return slices.ContainsFunc(cells, func(c *matrix.Cell) bool { return etcd(c) && c.MustFail }) &&
		!slices.ContainsFunc(cells, func(c *matrix.Cell) bool { return etcd(c) && !c.MustFail })
}

func meet(cells []*matrix.Cell, a, x, b, y string) bool {
	return slices.ContainsFunc(cells, func(c *matrix.Cell) bool { return argOf(c.Args, a) == x && argOf(c.Args, b) == y })
}

// fits reports whether some cell with the one value could have the other instead of its own: a fault
// that damages files has no place beside a workload that writes none.
func fits(cells []*matrix.Cell, a, x, b, y string) bool {
	try := func(keep, kept, change, to string) bool {
		return slices.ContainsFunc(cells, func(c *matrix.Cell) bool {
			if argOf(c.Args, keep) != kept {
				return false
			}
			args := c.Args
			*part(&args, change) = to
			_, err := plan.New(args, c.Flags)
			return err == nil
		})
	}
	return try(a, x, b, y) || try(b, y, a, x)
}

func argOf(w plan.Args, kind string) string { return *part(&w, kind) }

func part(w *plan.Args, kind string) *string {
	return map[string]*string{"system": &w.System, "topology": &w.Topology, "workload": &w.Workload, "fault": &w.Fault}[kind]
}

// olderEtcds returns the versions that the cells name.
func olderEtcds(cells []*matrix.Cell) (all []string) {
	for _, c := range cells {
		if strings.HasPrefix(c.Args.System, "etcd@") && !slices.Contains(all, c.Args.System) {
			all = append(all, c.Args.System)
		}
	}
	return all
}

// Nearest the etcd that is built in stand the two minors before it: who builds in a newer one moves
// these as well.
func TestNightlyHasTwoOlderMinors(t *testing.T) {
	t.Parallel()
	var have, want []string
	for _, w := range olderEtcds(nightlyCells(t)) {
		have = append(have, semver.MajorMinor(strings.TrimPrefix(w, "etcd@")))
	}
	slices.Sort(have)
	var major, minor int
	_, err := fmt.Sscanf(version.Version, "%d.%d.", &major, &minor)
	require.NoError(t, err)
	for i := range 2 {
		want = append(want, fmt.Sprintf("v%d.%d", major, minor-2+i))
	}
	if !slices.Equal(have, want) {
		t.Errorf("beside etcd %s the nightly has %v, want %v", version.Version, have, want)
	}
}

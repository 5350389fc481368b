package matrix

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// newFault is a fault that no matrix file names: one that somebody has just added.
const newFault = "new-fault"

func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name: newFault, Doc: "does nothing, for tests", New: func(*pflag.FlagSet) reckon.Fault { return inert{} },
	})
}

type inert struct{}

func (inert) Strikes(reckon.Setting, *rand.Rand) []reckon.Strike { return nil }

// faultsOf returns the faults of the cells, each once, in order.
func faultsOf(cells []*Cell) (faults []string) {
	for _, c := range cells {
		if !slices.Contains(faults, c.Args.Fault) {
			faults = append(faults, c.Args.Fault)
		}
	}
	return faults
}

// `all` is every registered fault with which a run can be planned, and what it leaves out is noted
// with the reason.
func TestAllFaults(t *testing.T) {
	f, cells := parsed(t, "{system: etcd, topology: simple, workload: uniform, fault: all, flags: {number-nodes: 3, duration: 9s}}")
	var want, left []string
	for _, w := range reckon.RealFaults() {
		args := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: w.Name}
		if _, err := plan.New(args, plan.Flags{"number-nodes": {"3"}, "duration": {"9s"}}); err != nil {
			left = append(left, fmt.Sprintf("m.yaml:1: fault: all leaves out %s: %v", w.Name, err))
		} else {
			want = append(want, w.Name)
		}
	}
	got := faultsOf(cells)
	assert.GreaterOrEqual(t, len(want), 10, "all is %q, and a plan is made of %q", got, want)
	assert.True(t, slices.Equal(got, want), "all is %q, and a plan is made of %q", got, want)
	if got := f.Notes(); len(left) < 3 || !slices.Equal(got, left) {
		t.Errorf("notes\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(left, "\n"))
	}
}

func TestEachCellGetsTheFaultsThatFit(t *testing.T) {
	f, cells := parsed(t, "{system: etcd, topology: [simple, wan], workload: uniform, fault: all, "+
		"flags: {number-nodes: [3, 5], mtbf: [1s, 2s]}}")
	require.NoError(t, f.Plan(cells))
	got := map[string]int{}
	for _, c := range cells {
		got[c.Args.Topology+" "+c.Args.Fault]++
	}
	for name, want := range map[string]int{
		"simple cut-region": 0, "wan cut-region": 2, "simple ring": 1, "wan leader": 2, "wan intermittent-full": 4,
	} {
		if got[name] != want {
			t.Errorf("%s: got %d cells, want %d", name, got[name], want)
		}
	}
	if notes := strings.Join(f.Notes(), "\n"); !strings.Contains(notes, "leaves out cut-region in some cells") {
		t.Errorf("got the notes %q, want one on cut-region", notes)
	}
}

func TestAllHidesNoMistake(t *testing.T) {
	const nodes = "{system: etcd, topology: simple, workload: uniform, fault: [leader, all], flags: {number-nodes: [5, 7]}"
	const star = "{system: etcd, topology: simple, workload: uniform, "
	for text, want := range map[string]string{
		"{system: [etcd, etdc], topology: simple, workload: uniform, fault: all}": `unknown system "etdc"`,
		"{system: etcd, topology: [simple, wna], workload: uniform, fault: all}":  `unknown topology "wna"`,
		star + "fault: all, flags: {mtbf: [1s, 1x]}}":                             "--mtbf 1x",
		star + "fault: all, flags: {rate: [10, 0]}}":                              "--rate 0",
		star + "fault: [ring, all], flags: {number-nodes: [3, 5]}}":               "fault ring: 3 nodes",
	} {
		f, err := Parse("m.yaml", []byte(text))
		require.NoError(t, err)
		all, err := f.Cells()
		require.NoError(t, err)
		err = f.Plan(all)
		assert.ErrorContains(t, err, want, "%s gave %v", text, err)
	}
	_, cells := parsed(t, nodes+", exclude: [{fault: [no-quorum-leader, constrained], number-nodes: 7}]}")
	got := faultsOf(cells)
	assert.Equal(t, "leader", got[0])
	assert.Len(t, cells, 2*len(got)-2)
}

func TestAllLeavesTheSpikeOutOfCellsThatRefuseIt(t *testing.T) {
	for axes, want := range map[string]int{
		"workload: uniform, flags: {arrival-process: [uniform, closed, poisson]}": 4,
		"workload: [lease, uniform]":                          2,
		"workload: uniform, flags: {arrival-process: closed}": 0,
	} {
		f, cells := parsed(t, "{system: etcd, topology: simple, fault: all, repeats: 2, "+axes+"}")
		cells = slices.DeleteFunc(cells, func(c *Cell) bool { return c.Args.Fault != "load-spike" })
		err := f.Plan(cells)
		assert.NoError(t, err, axes)
		assert.Len(t, cells, want, axes)
		if notes := strings.Join(f.Notes(), "\n"); !strings.Contains(notes, "leaves out load-spike") {
			t.Errorf("%s: got the notes %q, want one on load-spike", axes, notes)
		}
	}
}

// `others` are the faults that no product of the file names.
func TestOtherFaults(t *testing.T) {
	const text = `
system: etcd
topology: simple
workload: uniform
fault: [none, others]
include:
  - {fault: [leader, pause], flags: {duration: 9s}}
`
	f, cells := parsed(t, text)
	top := cells[:len(cells)-2]
	got := faultsOf(top)
	for _, w := range reckon.RealFaults() {
		named := w.Name == "leader" || w.Name == "pause"
		noted := slices.ContainsFunc(f.Notes(), func(n string) bool { return strings.Contains(n, "others leaves out "+w.Name+": ") })
		if has := slices.Contains(got, w.Name); has != (!named && !noted) {
			t.Errorf("%s is among the others: %t; named %t, left out %t", w.Name, has, named, noted)
		}
	}
	if got[0] != "none" {
		t.Errorf("the words that are named do not come first: %q", got)
	}
}

// Whoever excludes, limits or expects something of a fault that `all` brings need not name it
// elsewhere.
func TestAllMeetsPartialCells(t *testing.T) {
	_, cells := parsed(t, `
system: etcd
topology: simple
workload: uniform
fault: all
exclude: [{fault: [corrupt-data, leader]}] # the first would be left out anyway
thresholds: [{where: {fault: pause}, limits: ttr <= 5ms}]
expect: {invalid: [{fault: new-fault}]}
`)
	for _, c := range cells {
		w := c.Args.Fault
		assert.NotEqual(t, "corrupt-data", w)
		assert.NotEqual(t, "leader", w)
		if assert.Equal(t, w == "pause", len(c.Limits()) == 1, c.Name) {
			assert.Equal(t, w == newFault, c.MustFail, c.Name)
		}
	}
}

// With trials, a fault that the product does not suit runs with the flags and workload that it
// states itself, on every system of the product; planted damage must be found. Exclusions hold for
// it too.
func TestTrials(t *testing.T) {
	const text = `
system: [etcd, etcd-no-pre-vote]
topology: simple
workload: uniform
fault: [none, others]
flags: {number-nodes: 3, failure-timeout: 500ms, duration: 9s}
trials: true
exclude: [{fault: timeline, system: etcd}]
include:
  - {fault: [leader, pause]}
`
	f, cells := parsed(t, text)
	if len(f.Notes()) > 0 {
		t.Errorf("left out: %q", f.Notes())
	}
	_, plain := parsed(t, strings.NewReplacer("trials: true\n", "", "exclude: [{fault: timeline, system: etcd}]\n", "").Replace(text))
	had := faultsOf(plain)
	tried := map[string]int{}
	for _, c := range cells {
		if slices.Contains(had, c.Args.Fault) {
			continue
		}
		tried[c.Args.Fault]++
		w, err := reckon.Faults.Lookup(c.Args.Fault)
		require.NoError(t, err)
		trial := w.New(pflag.NewFlagSet("", pflag.ContinueOnError)).(reckon.Trialer).Trial()
		want := plan.Flags{"number-nodes": {"3"}, "failure-timeout": {"500ms"}, "duration": {"9s"}}
		maps.Copy(want, trial.Flags)
		load := cmp.Or(trial.Workload, "uniform")
		assert.Equal(t, load, c.Args.Workload, c.Args.Fault)
		assert.True(t, maps.EqualFunc(c.Flags, want, slices.Equal),
			"%s under %s with %v, must fail %t; want %s, %v, %t", c.Args.Fault, c.Args.Workload, c.Flags, c.MustFail, load, want, trial.Invalid)
		assert.Equal(t, trial.Invalid, c.MustFail, c.Args.Fault)
	}
	want := map[string]int{"add-learner": 2, "change-keys": 2, "churn": 2, "constrained": 2, "corrupt-data": 2, "cut": 2, "cut-region": 2, "downgrade": 2, "drop-replies": 2, "drop-requests": 2, "expire-certificate": 2, "kill-worker": 2, "lose-quorum": 2, "lose-region": 2, "no-quorum-leader": 2, "quorum-loss": 2, "reconfigure": 2, "replace-member": 2, "revoke-leases": 2, "rewrite-keys": 2, "ring": 2, "rotate-ca": 2, "shape": 2, "timeline": 1, "upgrade": 2, "watch-gap": 2}
	if !maps.Equal(tried, want) {
		t.Errorf("tried are %v, want %v", tried, want)
	}
	_, err := Parse("m.yaml", []byte(strings.Replace(text, "true", "maybe", 1)))
	assert.EqualError(t, err, "m.yaml:7: trials maybe: want true or false", "trials")
}

func TestAllIsRefused(t *testing.T) {
	const head = "system: etcd\ntopology: simple\nworkload: uniform\n"
	for _, tc := range []struct{ text, want string }{
		{head + "fault: [all, others]", `m.yaml:4: fault: "all" and "others": want one of all and others, once`},
		{head + "fault: [all, all]", `m.yaml:4: fault: "all" and "all": want one of all and others, once`},
		{strings.Replace(head, "etcd", "etdc", 1) + "fault: all", `m.yaml:4: fault: all: no fault is left: add-learner: unknown system "etdc"`},
		{head + "fault: all\nflags: {duration: 1h, rate: [" + strings.Repeat("1, ", 3) + "2]}", `m.yaml:5: rate: "1" is given twice`},
		{head + "fault: all\nrepeats: 10000\nflags: {rate: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]}", "m.yaml:1: more than 100000 cells"},
	} {
		f, err := Parse("m.yaml", []byte(tc.text))
		if err == nil {
			_, err = f.Cells()
		}
		if assert.Error(t, err, "%s\ngave %v\nwant %s", tc.text, err, tc.want) {
			assert.True(t, strings.HasPrefix(err.Error(), tc.want), "%s\ngave %v\nwant %s", tc.text, err, tc.want)
		}
	}
	for _, name := range []string{allFaults, otherFaults} {
		if _, err := reckon.Faults.Lookup(name); err == nil {
			t.Errorf("the fault %s cannot be named in a matrix file", name)
		}
	}
}

// A fault that is new has its cells in the nightly at once, and changes no cell of another.
func TestNightlyTakesNewFaults(t *testing.T) {
	t.Run("built in", func(t *testing.T) { checkTakesNewFault(t, "nightly.yaml", "etcd simple uniform") })
	t.Run("older", func(t *testing.T) {
		checkTakesNewFault(t, "nightly-older.yaml", "etcd@v3.6.16 simple uniform", "etcd@v3.5.35 wan uniform,kibishii")
	})
}

// checkTakesNewFault checks that the file runs the new fault with the wanted systems, topologies and workloads.
func checkTakesNewFault(t *testing.T, file string, want ...string) {
	text, err := os.ReadFile(testenv.Path("scripts", file))
	require.NoError(t, err)
	f, with := parsed(t, string(text))
	if len(f.Notes()) > 0 {
		t.Errorf("left out: %q", f.Notes())
	}
	_, without := parsed(t, strings.ReplaceAll(string(text), ", others]", "]"))
	named := f.namedFaults()
	arguments := func(cells []*Cell) (all []string) {
		for _, c := range cells {
			if _, err := reckon.Faults.Lookup(c.Args.Fault); err != nil || named[c.Args.Fault] { // in a list with others, or named
				all = append(all, strings.Join(c.Arguments(), " "))
			}
		}
		return all
	}
	a, b := arguments(with), arguments(without)
	assert.GreaterOrEqual(t, len(b), 50,
		"%d cells of named faults, and %d where no others are asked for", len(a), len(b))
	assert.True(t, slices.Equal(a, b), "%d cells of named faults, and %d where no others are asked for", len(a), len(b))
	var got []string
	for _, c := range with {
		if c.Args.Fault == newFault {
			got = append(got, c.Args.String())
		}
	}
	for i := range want {
		want[i] += " " + newFault
	}
	if !slices.Equal(got, want) {
		t.Errorf("the new fault has the cells %q, want %q", got, want)
	}
}

func TestAllHasTheFaultsThatTakeItsFlags(t *testing.T) {
	for flags, fault := range map[string]string{
		"{fault-target: leader, fault-latency: 50ms}": "shape",
		"{cut: link-down}": "intermittent-full",
	} {
		_, cells := parsed(t, "system: etcd\ntopology: simple\nworkload: uniform\nfault: all\nflags: "+flags)
		got := faultsOf(cells)
		assert.Contains(t, got, fault, "with %s: want %s and none among them", flags, fault)
		assert.Contains(t, got, "none", "with %s: want %s and none among them", flags, fault)
	}
}

func TestShapeTakesATargetOnlyWithoutEnds(t *testing.T) {
	const head = "system: etcd\ntopology: simple\nworkload: uniform\nfault: [leader, shape]\n" +
		"flags: {fault-target: [leader, follower], fault-latency: 50ms"
	for ends, want := range map[string]int{
		"": 4, `, fault-between: "n1,n3"`: 3, ", fault-from: n1": 3, ", fault-to: n1": 3,
	} {
		_, cells, err := planText(t, head+ends+"}")
		assert.NoError(t, err, "with %q", ends)
		assert.Len(t, cells, want, "with %q", ends)
	}
}

package judge

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

var (
	seed  = flag.Uint64("seed", 1, "which lies are drawn")
	about = flag.String("about", "", "the only recorded run to lie about; the table is left alone")
)

// A subject is a recorded run about which lies are told.
type subject struct {
	name   string
	p      *plan.Plan
	file   results.PlanFile
	honest *history.History
}

func subjectsOf(t *testing.T) (all []subject) {
	t.Helper()
	for _, pattern := range []string{"testdata/recorded/*", "testdata/runs/*", "testdata/kinds/*"} {
		paths, err := filepath.Glob(pattern)
		require.NoError(t, err, "no recorded run is in %s", pattern)
		require.NotEmpty(t, paths, "no recorded run is in %s", pattern)
		for _, path := range paths {
			if *about == "" || *about == filepath.Base(path) {
				all = append(all, subjectAt(t, path))
			}
		}
	}
	return all
}

// withSimulated returns the real runs, and a simulated one.
func withSimulated(t *testing.T) []subject {
	t.Helper()
	if *about != "" && *about != filepath.Base(simulated) {
		return subjectsOf(t)
	}
	return append(subjectsOf(t), subjectAt(t, simulated))
}

func subjectAt(t *testing.T, path string) subject {
	t.Helper()
	dir, err := results.Open(path)
	require.NoError(t, err)
	p, file, err := dir.Plan()
	require.NoError(t, err)
	h, _, err := dir.History()
	require.NoError(t, err)
	return subject{filepath.Base(path), p, file, h}
}

// history returns a copy of what was recorded.
func (s subject) history(t *testing.T) *history.History {
	h := history.History{Ops: slices.Clone(s.honest.Ops), Events: slices.Clone(s.honest.Events), Changes: slices.Clone(s.honest.Changes)}
	for i := range h.Events {
		h.Events[i].Data, h.Events[i].Overlay = maps.Clone(h.Events[i].Data), slices.Clone(h.Events[i].Overlay)
	}
	for i := range h.Ops {
		if t := h.Ops[i].Txn; t != nil {
			h.Ops[i].Txn = clone(*t)
		}
	}
	for _, n := range s.honest.Notices {
		h.Notices = append(h.Notices, *clone(n))
	}
	b, err := json.Marshal(s.honest.Passes)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(b, &h.Passes))
	return &h
}

// clone returns a copy that shares nothing.
func clone[T any](x T) *T {
	var c T
	b, err := json.Marshal(x)
	if err != nil || json.Unmarshal(b, &c) != nil {
		panic(fmt.Sprintf("%+v cannot be copied: %v", x, err))
	}
	return &c
}

// verdict judges the history as Conclude does, with the checks in this process; violated are the
// validity checks that it violates.
func (s subject) verdict(t *testing.T, h *history.History) (v results.Status, why string, violated []validity.Defect) {
	in := summary.InfoOfPlan(s.p, s.file, nil)
	packed := h.Packed()
	in.FailedChecks = validity.Violated(s.p, packed)
	if len(in.FailedChecks) > 0 { // it cannot be valid, whatever the checks find: TestPlantedDefects
		return results.StatusInconclusive, in.FailedChecks[0].String(), in.FailedChecks
	}
	var checks []check.Result
	for _, c := range s.p.Checks() {
		of := h
		if c.Packed {
			of = packed
		}
		checks = append(checks, runRecovering(t.Context(), c, of))
	}
	sum := summary.Of(packed, in, checks)
	return sum.Verdict, sum.Reason, nil
}

// A lie changes the history; it returns false where no record can hold it.
type lie struct {
	class, field, how string
	tell              func(h *history.History) bool
}

// adapt makes the counts that the record has of itself agree with it: whoever lies well does so.
func adapt(h *history.History) {
	loads := map[string]int{}
	changes := 0
	newest := int64(0)
	for i := range h.Ops {
		if h.Ops[i].Stage == history.Load {
			loads[h.Ops[i].Client]++
		}
	}
	for _, c := range h.Changes {
		changes = changes + 1
		newest = max(newest, c.Revision)
	}
	for i := range h.Events {
		switch e := &h.Events[i]; {
		case e.Begins("done"):
			e.Data["ops"] = float64(len(h.Ops))
			e.Data["changes"] = float64(len(h.Changes))
			e.Data["passes"] = float64(len(h.Passes))
			if _, ok := e.Data["notices"]; ok {
				e.Data["notices"] = float64(len(h.Notices))
			}
		case e.Kind == history.Driver:
			e.Data["offered"] = float64(loads[e.Subject])
		case e.Kind == history.Collected:
			e.Data["changes"] = float64(changes)
			e.Data["revision"] = float64(newest)
		}
	}
	slices.SortStableFunc(h.Events, func(a, b history.Event) int { return int(a.At - b.At) }) // as the reader does
	slices.SortStableFunc(h.Passes, func(a, b history.Pass) int { return int(a.Call - b.Call) })
}

// row is a row of the table: lies of one kind about one field.
type row struct {
	told, caught int
	harmless     string
}

// A telling is one lie about one recorded run, and what came of it.
type telling struct {
	subject
	lie
	row string // of the table

	truth    bool // it changed nothing
	caught   bool
	why      string
	violated []validity.Defect
}

// TestLies tells lies about recorded runs: about every field of every record, and by dropping,
// repeating, moving and swapping records of every class. None may stay valid but those that are
// listed as harmless, with a reason. It draws one lie for each row of the table by -seed, with -short for every
// third row; with -all it tells all of them (make lies), and with -update it writes the table as well.
func TestLies(t *testing.T) {
	rows := map[string][]*telling{}
	visited := map[string]bool{}
	for _, s := range withSimulated(t) {
		h := s.history(t)
		if v, why, _ := s.verdict(t, h); v != results.StatusValid {
			t.Fatalf("%s is %s: %s", s.name, v, why)
		}
		lies := storyLies(h)
		if !s.p.Simulated { // whose links are as planned by construction: nothing is asked of their counters
			lies = slices.Concat(fieldLies(t, h, visited), kindLies(h), lies)
		}
		for _, l := range lies {
			row := l.row()
			rows[row] = append(rows[row], &telling{subject: s, lie: l, row: row})
		}
	}
	if *about == "" {
		unvisited(t, visited)
	}
	every := testenv.Exhaustive() || golden.Updating()
	names := slices.Sorted(maps.Keys(rows))
	rng := rand.New(rand.NewPCG(*seed, 0))
	for _, name := range names {
		rng.Shuffle(len(rows[name]), func(i, j int) { rows[name][i], rows[name][j] = rows[name][j], rows[name][i] })
	}
	var told errgroup.Group
	told.SetLimit(runtime.GOMAXPROCS(0))
	tried := make([][]*telling, len(names)) // by row, those that were tried
	for n, name := range names {
		if testing.Short() && !every && n%3 != int(*seed%3) {
			continue
		}
		lies := rows[name]
		told.Go(func() error {
			for i, x := range lies {
				x.try(t)
				if !every && !x.truth {
					lies = lies[:i+1]
					break
				}
			}
			tried[n] = lies
			return nil
		})
	}
	_ = told.Wait() // none returns an error
	table := map[string]*row{}
	used := map[string]bool{}
	violated := map[validity.Name]bool{}
	for n, name := range names {
		if r := judged(t, tried[n], used, violated); r.told > 0 {
			table[name] = r
		}
	}
	if !every || *about != "" {
		return
	}
	for key := range harmless {
		if !used[key] {
			t.Errorf("%q is listed as harmless, and no lie of the kind stays valid", key)
		}
	}
	for _, n := range validity.Names {
		if !violated[n] {
			t.Errorf("no lie violates the validity check %s", n)
		}
	}
	compareTable(t, table)
}

// judged returns the row that the lies make, and notes which entries of harmless and which validity checks
// they needed.
func judged(t *testing.T, lies []*telling, used map[string]bool, violated map[validity.Name]bool) *row {
	var r row
	for _, x := range lies {
		if x.truth {
			continue
		}
		r.told++
		for _, d := range x.violated {
			violated[d.Check] = true
		}
		if x.caught {
			r.caught++
			continue
		}
		at, reason := excuse(x.lie)
		if reason == "" {
			t.Errorf("%s stays valid: %s %s %s (%s)", x.name, x.class, x.field, x.how, x.why)
			continue
		}
		used[at] = true
		r.harmless = reason
	}
	return &r
}

// row returns the row of the table that the lie belongs to.
func (l lie) row() string {
	if at, _ := excuse(l); strings.HasSuffix(at, "*") && strings.HasPrefix(l.field, "Data.") {
		return l.class + " Data" // of some dozens of names
	}
	return l.class + " " + l.field
}

// try tells the lie, and judges the record.
func (tl *telling) try(t *testing.T) {
	h := tl.history(t)
	legible := tl.tell(h)
	adapt(h)
	if !legible {
		tl.caught = true
	} else if reflect.DeepEqual(h, tl.honest) {
		tl.truth = true
	} else {
		var v results.Status
		v, tl.why, tl.violated = tl.verdict(t, h)
		tl.caught = v != results.StatusValid
	}
}

// fieldLies are lies about single fields, by reflection: of one record of each class.
func fieldLies(t *testing.T, h *history.History, visited map[string]bool) (all []lie) {
	for _, c := range classes(h) {
		for _, m := range mutations(t, reflect.ValueOf(h).Elem().FieldByName(c.list).Index(c.fullest(h)), "", visited) {
			all = append(all, lie{c.name, m.field, m.how, func(h *history.History) bool {
				record := reflect.ValueOf(h).Elem().FieldByName(c.list).Index(c.fullest(h))
				m.apply(record)
				b, err := json.Marshal(record.Interface())
				again := reflect.New(record.Type())
				if err != nil || json.Unmarshal(b, again.Interface()) != nil {
					return false
				}
				record.Set(again.Elem())
				return true
			}})
		}
	}
	return all
}

// unvisited fails for fields of records about which no lie was told.
func unvisited(t *testing.T, visited map[string]bool) {
	for _, record := range []any{
		history.Op{}, history.Event{}, history.Change{}, history.Pass{}, history.Notice{}, history.Txn{}, history.Compare{},
		history.Action{}, history.Answer{}, history.KV{}, history.PassNode{}, history.PassCounts{}, history.Layer{},
	} {
		for _, f := range reflect.VisibleFields(reflect.TypeOf(record)) {
			if name := reflect.TypeOf(record).Name() + "." + f.Name; !visited[name] {
				t.Errorf("no lie is told about %s: how may it be changed?", name)
			}
		}
	}
}

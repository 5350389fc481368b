package matrix

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// The code in joint*.go joins runs that observed one cluster at the same time, from different places, and says for whom
// it was down. Each run stays as it is, with a verdict of its own; their clocks are compared by the store's revisions.

// JointFile is what Join writes, beside the directories of the runs.
const JointFile = "joint.json"

// A JointPart is one of the runs: what clients felt at that place.
type JointPart struct {
	Name    string         `json:"name"` // of its directory
	Verdict results.Status `json:"verdict"`
	Writes  results.Writes `json:"acknowledged_writes"`
	// Ahead is how much its machine's clock was ahead of the first one's, and Uncertainty by how much that may be
	// wrong.
	Ahead       float64 `json:"clock_ahead_ms"`
	Uncertainty float64 `json:"clock_doubt_ms"`
	JointService
}

// JointService is when clients were down, in the time in which all runs had a load.
type JointService struct {
	Longest float64       `json:"longest_gap_ms"`
	Down    float64       `json:"down_ms"`
	Outages []JointOutage `json:"outages"`
}

// An JointOutage is one, in seconds since the load of the last run began.
type JointOutage struct {
	At    [2]float64 `json:"at_s"`
	Open  bool       `json:"lasted,omitempty"` // until the loads ended
	After string     `json:"after,omitempty"`  // the marked fault that it belongs to
}

// A Joint is what several runs say together.
type Joint struct {
	Answer   string         `json:"answer"`
	Verdict  results.Status `json:"verdict"` // the worst
	From     time.Time      `json:"from"`    // the beginning of the time that all have in common, by the first run's clock
	Duration float64        `json:"duration_s"`
	All      JointService   `json:"all"` // all clients together
	Parts    []JointPart    `json:"parts"`
}

// A run is one on its way into a Joint.
type run struct {
	name  string
	h     *history.History
	sum   results.Summary
	ahead clockOffset
	load  [2]time.Duration // by the first run's clock
}

// isObserved reports whether the directory is of a run that observed a cluster of others.
func isObserved(path string) bool {
	dir, err := results.Open(path)
	if err != nil {
		return false
	}
	f, err := dir.ReadPlan()
	return err == nil && f.Observed != nil
}

// joinObserved joins the runs in a new directory, with copies of theirs.
func joinObserved(out string, paths []string) (*Joint, error) {
	if len(paths) < 2 {
		return nil, errors.New("merge: want at least two runs of reckon observe")
	}
	var runs []*run
	for _, path := range paths {
		r, err := read(path)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(runs, func(other *run) bool { return other.name == r.name }) {
			return nil, fmt.Errorf("merge: two runs are called %s; rename their directories, "+
				"for example after the places where they ran", r.name)
		}
		runs = append(runs, r)
		if err := r.align(runs[0]); err != nil {
			return nil, fmt.Errorf("merge: %s and %s: %w", paths[0], path, err)
		}
	}
	j, err := judgeJoint(runs)
	if err != nil {
		return nil, err
	}
	if err := os.Mkdir(out, 0o777); err != nil {
		return nil, fmt.Errorf("merge: %w", err)
	}
	isPrivate := func(path string) bool { return filepath.Base(path) == plan.PrivateFile } // nothing repeats these runs
	for i, r := range runs {
		if err := files.Copy(filepath.Join(out, r.name), paths[i], isPrivate); err != nil {
			return nil, fmt.Errorf("merge: copy %s: %w", paths[i], err)
		}
	}
	text, err := json.MarshalIndent(j, "", "  ")
	if err != nil {
		return nil, err
	}
	return j, results.WriteFile(filepath.Join(out, JointFile), append(text, '\n'))
}

func read(path string) (*run, error) {
	dir, err := results.Open(path)
	if err != nil {
		return nil, err
	}
	f, err := dir.ReadPlan()
	if err == nil && f.Observed == nil {
		err = fmt.Errorf("merge: %s was not recorded by reckon observe", path)
	}
	if err != nil {
		return nil, err
	}
	r := &run{name: filepath.Base(dir.Path())}
	if r.sum, err = dir.ReadSummary(); err != nil {
		return nil, fmt.Errorf("merge: %s: %w", path, err)
	}
	if r.h, _, err = summary.Read(dir); err != nil {
		return nil, err
	}
	begin, loaded := r.h.PhaseStart(history.PhaseLoad)
	end, over := r.h.PhaseStart(history.PhaseDrain)
	if !loaded || !over {
		return nil, fmt.Errorf("merge: %s ended before its load did", path)
	}
	r.load = [2]time.Duration{begin, end}
	return r, nil
}

// align compares the run's clock with that of the first, and takes its times to that.
func (r *run) align(first *run) (err error) {
	if r == first {
		return nil
	}
	if r.ahead, err = ahead(r.h, first.h); err != nil {
		return err
	}
	for i := range r.load {
		r.load[i] -= r.ahead.By
	}
	return nil
}

// judgeJoint finds out for whom the cluster was down, by the only definition of an outage that there is.
func judgeJoint(runs []*run) (*Joint, error) {
	w := outage.Window{Begin: -never, End: never}
	for _, r := range runs {
		w.Begin = max(w.Begin, r.load[0])
		w.End = min(w.End, r.load[1])
	}
	if w.End-w.Begin < time.Second {
		return nil, fmt.Errorf("merge: %w", errApart)
	}
	faults, names := marksOfRuns(runs)
	if w.Fault = w.End; len(faults) == 0 { // people broke something without a mark: no time is known to have been usual
		w.Fault = w.Begin
	}
	for _, f := range faults {
		w.Fault = max(w.Begin, min(w.Fault, f.Acted))
	}
	load := outage.NewLoad(outage.Config{})
	for _, r := range runs {
		for _, o := range r.h.In(history.Load) {
			if due := o.Due - r.ahead.By; due < w.Begin || due >= w.End {
				continue
			}
			moved := *o
			moved.Client = r.name
			if o.Via != "" {
				moved.Via = r.name + " " + o.Via // observers may number the members differently
			}
			moved.Due = o.Due - r.ahead.By
			moved.Call = o.Call - r.ahead.By
			moved.Return = o.Return - r.ahead.By
			load.Add(&moved)
		}
	}
	parts := load.Parts(w)
	say := func(s outage.Service) JointService {
		out := JointService{Longest: human.Millis(s.Longest.Length()), Down: human.Millis(s.Down()), Outages: []JointOutage{}}
		for _, o := range s.Outages {
			x := JointOutage{At: [2]float64{(o.From - w.Begin).Seconds(), (o.To - w.Begin).Seconds()}, Open: o.Open}
			if c := outage.CauseOf(o.From, faults, s.Floor); c.Fault >= 0 {
				x.After = names[c.Fault]
			}
			out.Outages = append(out.Outages, x)
		}
		return out
	}
	j := &Joint{Verdict: results.StatusValid, Duration: (w.End - w.Begin).Seconds(), All: say(parts.All.Service)}
	j.From = runs[0].epoch().Add(w.Begin)
	for _, r := range runs {
		machine := r.epoch().Sub(runs[0].epoch()) + r.ahead.By // a run's own clock begins with it
		p := JointPart{Name: r.name, Verdict: r.sum.Verdict, Ahead: human.Millis(machine), Uncertainty: human.Millis(r.ahead.Uncertainty)}
		if r.sum.Writes != nil {
			p.Writes = *r.sum.Writes
		}
		if i := slices.IndexFunc(parts.Clients, func(c outage.Part) bool { return c.Name == r.name }); i >= 0 {
			p.JointService = say(parts.Clients[i].Service)
		}
		j.Verdict = j.Verdict.Worst(r.sum.Verdict)
		j.Parts = append(j.Parts, p)
	}
	j.Answer = j.answer(runs)
	return j, nil
}

// epoch returns what the machine's clock showed when the run's own began.
func (r *run) epoch() (at time.Time) {
	for _, e := range r.h.Events {
		if epoch, ok := e.Epoch(); ok {
			at = epoch
		}
	}
	return at
}

// marksOfRuns returns what people marked in any of the runs, in the order of time, and what they called it.
func marksOfRuns(runs []*run) (faults []outage.Fault, names []string) {
	type mark struct {
		outage.Fault
		name string
	}
	var all []mark
	for _, r := range runs {
		open := map[int]int{}
		for _, e := range r.h.Events {
			n, ok := e.InjectionNumber()
			switch {
			case !ok:
			case e.Kind == history.Injected:
				open[n] = len(all)
				all = append(all, mark{outage.Fault{Acted: e.At - r.ahead.By, Healed: outage.Never}, e.Subject})
			case e.Kind == history.Healed:
				if i, ok := open[n]; ok {
					all[i].Healed = e.At - r.ahead.By
				}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b mark) int { return cmp.Compare(a.Acted, b.Acted) })
	for _, m := range all {
		faults = append(faults, m.Fault)
		names = append(names, m.name)
	}
	return faults, names
}

// Package hunt chooses the runs of a search for unknown bugs, and keeps what came of them. It draws arguments, flags
// and a timeline of faults from the areas of a file (matrix.Space), and prefers what has shown something new. It starts
// nothing:
//
//	s, err := hunt.Parse(text)         // of the state's file; empty at first
//	t, err := s.Next(areas)            // run reckon with t.Arguments()
//	s.Add(t, outcome, known)           // and write s.Text() back
package hunt

import (
	"cmp"
	"hash/crc32"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/plan/simplify"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

const (
	mostLeads = 8   // of an area: the latest
	variedFor = 4   // how often a lead is varied
	memory    = 0.1 // the weight of the latest run in an area's yield
	leastPart = 0.3 // the weight of an area that shows nothing new, where one that always does has 1 more
	// KeptRuns is how many runs of one failure keep their directories.
	KeptRuns = 3
)

// Next returns the next run. An area gets time by its share and by how often its recent runs showed something new. Every
// other run of it is a variation of one that did.
func (s *State) Next(areas []matrix.Area) (Try, error) {
	s.Runs++
	rng := seed.Stream(s.Runs, "search")
	area := areas[drawWeighted(rng, len(areas), func(i int) float64 {
		a := s.area(areas[i].Name)
		return float64(areas[i].Share) * (leastPart + a.Yield) / a.usual().Seconds()
	})]
	a := s.area(area.Name)
	d := drawing{area, rng, func(fault string) Tally { return a.Faults[fault] }}
	a.Leads = slices.DeleteFunc(a.Leads, func(l Lead) bool { return !d.has(l.Try) })
	if rng.IntN(2) == 0 {
		for i := range slices.Backward(a.Leads) {
			if l := &a.Leads[i]; l.Varied < variedFor {
				l.Varied++
				if t, err := d.vary(l.Try, s.Runs); err == nil {
					return t, nil
				}
			}
		}
	}
	return d.fresh(s.Runs)
}

// An Outcome is what came of a try.
type Outcome struct {
	Summary results.Summary // inconclusive where the run left none
	Traits  []string        // as traitsOf returns them
	Command string
	Began   time.Time
	Took    time.Duration
}

// Add counts the run. It returns what the run showed for the first time, and its failure; nil where it is not invalid.
func (s *State) Add(t Try, o Outcome, known []matrix.Known) (fresh []string, failure *Failure) {
	a := s.area(t.Area)
	a.Simulated = t.Simulated
	a.Time += o.Took.Round(time.Second / 10)
	if !t.Simulated {
		s.addElapsed(o.Began, o.Took)
	}
	if o.Summary.Verdict == results.StatusInvalid {
		failure = s.addFailure(t, o, known)
	}
	a.count(o.Summary.Verdict)
	for _, w := range t.faultNames() {
		tally := a.Faults[w]
		tally.count(o.Summary.Verdict)
		a.Faults[w] = tally
	}
	// A run that is inconclusive shows new things about the machine; one that fails as is known would lead there again.
	if o.Summary.Verdict != results.StatusInconclusive && (failure == nil || failure.Explained(known) == "") {
		fresh = s.see(slices.Concat(nearMisses(t, o.Summary), o.Traits))
	}
	if a.Yield *= 1 - memory; len(fresh) > 0 {
		a.Yield += memory
		a.New += len(fresh)
		a.Leads = append(a.Leads[max(0, len(a.Leads)+1-mostLeads):], Lead{Try: t, New: len(fresh), Such: short(fresh[0])})
	}
	a.Yield = math.Round(a.Yield*1000) / 1000
	return fresh, failure
}

// faultNames returns the names of the try's faults, each once.
func (t Try) faultNames() (all []string) {
	for _, f := range t.Faults {
		all = append(all, faultName(f.Entry))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// addElapsed adds the part of a real run during which no earlier one was under way.
func (s *State) addElapsed(began time.Time, took time.Duration) {
	end := began.Add(took)
	if began.Before(s.until) {
		began = s.until
	}
	if end.After(began) {
		s.Clock = s.Clock + end.Sub(began).Round(time.Second/10)
		s.until = end
	}
}

// see returns the traits that no run had. Which planned fault followed which is the search's own doing, and none.
func (s *State) see(traits []string) (fresh []string) {
	for _, trait := range traits {
		planned := strings.Count(trait, " "+string(history.Injected)) + strings.Count(trait, " "+string(history.Healed))
		if sum := crc32.ChecksumIEEE([]byte(trait)); !s.seen[sum] && (planned < 2 || !strings.HasPrefix(trait, "order: ")) {
			s.seen[sum] = true
			fresh = append(fresh, trait)
		}
	}
	return fresh
}

// slowSettling is from how many seconds on a cluster was slow to recover.
const slowSettling = 8

// nearMisses returns in what a run came close to failing, as traits: each is new once for an area and a fault.
func nearMisses(t Try, s results.Summary) (all []string) {
	add := func(is bool, what string) {
		for _, w := range t.faultNames() {
			if is {
				all = append(all, "near miss: "+what+", with "+w+" in "+t.Area)
			}
		}
	}
	f := s.Findings
	for _, name := range f.Undecided {
		add(true, name+" undecided")
	}
	add(f.Leases != nil && f.Leases.N > 0, "leases ended")
	add(f.Events != nil && f.Events.Missing > 0, "events missing")
	add(f.Lost != nil && f.Lost.N > 0, "writes lost")
	add(len(f.Exits) > 0, "a process exited")
	if s.Settle != nil && *s.Settle >= slowSettling {
		add(true, "settled after "+strconv.Itoa(1<<int(math.Log2(*s.Settle)))+" s or more")
	}
	return all
}

// addFailure adds the run to the failure that it is like, or to a new one.
func (s *State) addFailure(t Try, o Outcome, known []matrix.Known) *Failure {
	f := &Failure{Area: t.Area, Evidence: o.Summary.Reason, Command: o.Command}
	is := ""
	for _, r := range o.Summary.Checks { // up to the first that is not explained
		if r.Verdict == check.Invalid && !r.NotGuaranteed {
			f.Evidence = summary.Promise(r) + ": " + r.Detail
			if is = f.Explained(known); is == "" {
				break
			}
		}
	}
	i := slices.IndexFunc(s.Failures, func(g *Failure) bool {
		if g.Area != f.Area || g.Explained(known) != is {
			return false
		}
		return is != "" || faultName(g.Evidence) == faultName(f.Evidence) && simplify.IsSameFailure(g.Evidence, f.Evidence)
	})
	if i < 0 {
		i = len(s.Failures)
		s.Failures = append(s.Failures, f)
	}
	f = s.Failures[i]
	if f.Times++; len(f.Runs) < KeptRuns {
		f.Runs = append(f.Runs, t.Number)
	}
	return f
}

// Explained returns what the failure is known to be, or "".
func (f *Failure) Explained(known []matrix.Known) string {
	for _, k := range known {
		if k.Evidence.MatchString(f.Evidence) && (k.Run == nil || k.Run.MatchString(f.Command)) {
			return k.Is
		}
	}
	return ""
}

// usual returns how long a run of the area takes; before the first, so little that it is tried soon.
func (a *AreaState) usual() time.Duration {
	return max(a.Time/time.Duration(cmp.Or(a.Runs, 1)), 5*time.Second)
}

// short returns the beginning of a text, on one line.
func short(text string) string {
	const most = 160
	if r := []rune(history.Printable(text)); len(r) > most {
		return string(r[:most]) + "..."
	}
	return history.Printable(text)
}

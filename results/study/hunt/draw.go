package hunt

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/simplify"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// A Try is one run of a search.
type Try struct {
	Area      string     `yaml:"-"`
	Simulated bool       `yaml:"-"`
	Number    uint64     `yaml:"run"` // and its seed
	Args      [3]string  `yaml:"words,flow"`
	Flags     plan.Flags `yaml:"flags,flow"`
	Faults    []Fault    `yaml:"faults,flow"`
}

// A Fault is an entry of a try's timeline.
type Fault struct {
	Entry  string        `yaml:"fault"` // as the area has it
	At     time.Duration `yaml:"at"`
	For    time.Duration `yaml:"for"`
	Target string        `yaml:"target,omitempty"`
}

// String returns the fault as --faults takes it. What its entry says itself stays so.
func (f Fault) String() string {
	var s strings.Builder
	s.WriteString(f.Entry)
	for _, kv := range [][2]string{{"at", f.At.String()}, {"for", f.For.String()}, {"target", f.Target}} {
		if kv[1] != "" && !strings.Contains(f.Entry, " "+kv[0]+"=") {
			s.WriteString(" " + kv[0] + "=" + kv[1])
		}
	}
	return s.String()
}

// fixedOrDrawn returns the time that the fault's entry has for the key, or else the one that was drawn.
func (f Fault) fixedOrDrawn(key string, drawn time.Duration) time.Duration {
	_, rest, _ := strings.Cut(f.Entry, " "+key+"=")
	if d, err := time.ParseDuration(faultName(rest)); err == nil {
		return d
	}
	return drawn
}

// faultName returns the name of an entry's fault.
func faultName(entry string) string {
	w, _, _ := strings.Cut(entry, " ")
	return w
}

func (t Try) asCase() simplify.Case {
	c := simplify.Case{Flags: plan.Flags{"seed": {strconv.FormatUint(t.Number, 10)}}}
	c.Args = plan.Args{System: t.Args[0], Topology: t.Args[1], Workload: t.Args[2], Fault: "none"}
	maps.Copy(c.Flags, t.Flags)
	if !t.Simulated {
		c.Flags = plan.WithEtcdVerifyAll(c.Args.System, c.Flags)
	}
	var entries []string
	for _, f := range t.Faults {
		entries = append(entries, f.String())
	}
	if len(entries) > 0 {
		c.Args.Fault = "timeline"
		c.Flags["faults"] = []string{strings.Join(entries, "; ")}
	}
	return c
}

// Arguments returns those with which reckon makes the run.
func (t Try) Arguments() []string {
	if t.Simulated {
		return append([]string{"simulate"}, t.asCase().Accepted(plan.Simulated).Arguments()...)
	}
	return t.asCase().Accepted(plan.New).Arguments()
}

// Plan returns the run's plan, or why reckon refuses it.
func (t Try) Plan() (*plan.Plan, error) {
	c := t.asCase()
	if t.Simulated {
		return plan.Simulated(c.Args, c.Flags)
	}
	return plan.New(c.Args, c.Flags)
}

// attempts is how often a part of a try is drawn before it counts as not fitting the rest.
const attempts = 50

// A drawing draws tries of one area.
type drawing struct {
	matrix.Area
	rng   *rand.Rand
	tried func(fault string) Tally // the area's runs that had the fault
}

func pick[T any](rng *rand.Rand, of []T) T { return of[rng.IntN(len(of))] }

// drawWeighted returns an index below n, each as often as its weight says.
func drawWeighted(rng *rand.Rand, n int, weight func(i int) float64) (at int) {
	sum := 0.0
	for i := range n {
		w := weight(i)
		if sum += w; rng.Float64()*sum <= w {
			at = i
		}
	}
	return at
}

// entry returns one of the area's faults; the fewer runs had it, the more likely. A run without a result counts little.
func (d drawing) entry() string {
	return d.Faults[drawWeighted(d.rng, len(d.Faults), func(i int) float64 {
		t := d.tried(faultName(d.Faults[i]))
		return math.Pow(1+0.1*float64(t.Runs)+0.9*float64(t.Valid+t.Invalid), -3)
	})]
}

// fresh returns a try that owes nothing to earlier ones. Its first fault is drawn before arguments and flags, so that
// one which fits few of them is not tried less.
func (d drawing) fresh(number uint64) (t Try, err error) {
	for range min(attempts, 3*len(d.Faults)) {
		if t, err = d.around(d.entry(), number); err != nil {
			continue
		}
		for range d.rng.IntN(d.Most) {
			if more, err := d.with(t, d.entry()); err == nil {
				t = more
			}
		}
		return t, nil
	}
	return t, err
}

// around returns a try with the entry, and those that every run has.
func (d drawing) around(entry string, number uint64) (t Try, err error) {
	for range attempts {
		t = Try{Area: d.Name, Simulated: d.Simulated, Number: number, Flags: plan.Flags{}}
		t.Args = [3]string{pick(d.rng, d.Systems), pick(d.rng, d.Topologies), pick(d.rng, d.Workloads)}
		for _, name := range slices.Sorted(maps.Keys(d.Flags)) {
			d.flag(t, name)
		}
		for _, e := range append(slices.Clone(d.Always), entry) {
			if t, err = d.with(t, e); err != nil {
				break
			}
		}
		if err == nil {
			break
		}
	}
	return t, err
}

// flag draws the value of one of the try's flags.
func (d drawing) flag(t Try, name string) {
	if t.Flags[name] = pick(d.rng, d.Flags[name]); slices.Equal(t.Flags[name], []string{""}) {
		delete(t.Flags, name)
	}
}

// targets are those of a fault; "" is its own.
var targets = []string{"", "", "leader", "follower", "random", "majority", "all"}

// with returns the try with one more fault. It begins between a tenth and six tenths of the load, or near the beginning or
// end of another one, where the cluster is changing; and it ends within nine tenths.
func (d drawing) with(t Try, entry string) (Try, error) {
	p, err := t.Plan()
	if err != nil {
		return t, err
	}
	share := func(from, to float64) time.Duration {
		return time.Duration((from + (to-from)*d.rng.Float64()) * float64(p.Options.Duration)).Round(10 * time.Millisecond)
	}
	for left := attempts / 5; left > 0; left-- {
		f := Fault{Entry: entry, At: share(0.1, 0.6), For: share(0.03, 0.5), Target: pick(d.rng, targets)}
		if left == 1 {
			f.Target = "" // the error that is returned is about the entry, not about a target that was drawn
		}
		if len(t.Faults) > 0 && d.rng.IntN(2) == 0 {
			other := pick(d.rng, t.Faults)
			f.At = min(other.At+pick(d.rng, []time.Duration{0, other.For})+share(0, 0.06), share(0.8, 0.8))
		}
		f.At = f.fixedOrDrawn("at", f.At)
		f.For = f.fixedOrDrawn("for", min(f.For, share(0.9, 0.9)-f.At))
		more := t
		more.Faults = append(slices.Clone(t.Faults), f)
		if _, err = more.Plan(); err == nil {
			return more, nil
		}
	}
	return t, err
}

var errNoVariation = errors.New("no variation fits")

// vary returns the try with one change: a fault at another time, another fault in its place or beside it, or another
// value of a flag.
func (d drawing) vary(t Try, number uint64) (Try, error) {
	t.Area = d.Name
	t.Simulated = d.Simulated
	t.Number = number
	for range attempts {
		v := t
		err := error(nil)
		v.Flags = plan.Flags{}
		maps.Copy(v.Flags, t.Flags)
		switch own, way := len(t.Faults)-len(d.Always), d.rng.IntN(4); {
		case own < 1:
			return t, errNoVariation
		case way == 0 && len(d.Flags) > 0:
			d.flag(v, pick(d.rng, slices.Sorted(maps.Keys(d.Flags))))
			_, err = v.Plan()
		case way == 1 && own < d.Most:
			v, err = d.with(v, d.entry())
		default:
			i := len(d.Always) + d.rng.IntN(own)
			v.Faults = slices.Delete(slices.Clone(t.Faults), i, i+1)
			v, err = d.with(v, pick(d.rng, []string{t.Faults[i].Entry, d.entry()}))
		}
		if err == nil {
			return v, nil
		}
	}
	return t, errNoVariation
}

// has reports whether the area could have drawn the try, which is from a time when the file may have been another.
func (d drawing) has(t Try) bool {
	for name, v := range t.Flags {
		if !slices.ContainsFunc(d.Flags[name], func(w []string) bool { return slices.Equal(v, w) }) {
			return false
		}
	}
	for i, f := range t.Faults {
		if i < len(d.Always) && f.Entry != d.Always[i] || i >= len(d.Always) && !slices.Contains(d.Faults, f.Entry) {
			return false
		}
	}
	return slices.Contains(d.Systems, t.Args[0]) && slices.Contains(d.Topologies, t.Args[1]) && slices.Contains(d.Workloads, t.Args[2])
}

// Samples returns a plan for each fault, argument and value of a flag of the area, or an error for one that fits none of its runs.
func Samples(a matrix.Area) (all []*plan.Plan, err error) {
	rng := rand.New(rand.NewPCG(1, 1))
	sample := func(what string, narrow func(*matrix.Area)) {
		if err != nil {
			return
		}
		d := drawing{a, rng, func(string) Tally { return Tally{} }}
		d.Flags = maps.Clone(a.Flags)
		d.Most = 1
		narrow(&d.Area)
		t, unfit := d.fresh(1)
		if unfit != nil {
			err = fmt.Errorf("area %s: %s fits none of its runs: %w", a.Name, what, unfit)
			return
		}
		p, _ := t.Plan() // it was drawn for having one
		all = append(all, p)
	}
	for _, v := range a.Systems {
		sample(v, func(a *matrix.Area) { a.Systems = []string{v} })
	}
	for _, v := range a.Topologies {
		sample(v, func(a *matrix.Area) { a.Topologies = []string{v} })
	}
	for _, v := range a.Workloads {
		sample(v, func(a *matrix.Area) { a.Workloads = []string{v} })
	}
	for _, v := range a.Faults {
		sample(v, func(a *matrix.Area) { a.Faults = []string{v} })
	}
	for _, name := range slices.Sorted(maps.Keys(a.Flags)) {
		for _, v := range a.Flags[name] {
			sample("--"+name+" "+strings.Join(v, " "), func(a *matrix.Area) { a.Flags[name] = [][]string{v} })
		}
	}
	return all, err
}

// Package simplify reduces the arguments and flags of a run that fails to fewer and plainer ones with which
// it still does. It is pure: whether a run fails is asked of the caller.
package simplify

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
)

// A Case is a run as it is called: its arguments, and the flags that are given.
type Case struct {
	Args  plan.Args
	Flags plan.Flags
}

// Given returns the case of a plan: of all its flags those that were given, without the seed.
func Given(w plan.Args, all plan.Flags, given []string) Case {
	c := Case{w, plan.Flags{}}
	for _, name := range given {
		if name != "seed" {
			c.Flags[name] = all[name]
		}
	}
	return c
}

// Arguments returns the case as reckon takes it on its command line.
func (c Case) Arguments() []string {
	args := c.Args.List()
	for _, name := range slices.Sorted(maps.Keys(c.Flags)) {
		for _, v := range c.Flags[name] {
			args = append(args, "--"+name+"="+v)
		}
	}
	return args
}

// Accepted returns the case with the flag that allows its faults to overlap, if a user who types it needs that.
// newPlan is plan.New or plan.Simulated.
func (c Case) Accepted(newPlan func(plan.Args, plan.Flags) (*plan.Plan, error)) Case {
	if p, err := newPlan(c.Args, c.Flags); err == nil && preview.CheckOverlaps(p) != nil {
		return c.with(plan.AllowOverlapFlag, "true")
	}
	return c
}

const duration = "duration"

// with returns a copy in which the flag has the values; none leave it out.
func (c Case) with(name string, values ...string) Case {
	c.Flags = maps.Clone(c.Flags)
	if c.Flags[name] = values; len(values) == 0 {
		delete(c.Flags, name)
	}
	return c
}

// Reduce returns the simplest case that it finds. fails reports whether a case, which may be one that
// cannot be run, fails as the given one does; it is called some dozens of times. Larger parts are left
// out first, so that a search which is cut short has done what matters most.
func Reduce(c Case, fails func(Case) bool) Case {
	passed := map[string]bool{} // is not asked again
	once := func(c Case) bool {
		passed[c.key()] = passed[c.key()] || !fails(c)
		return !passed[c.key()]
	}
	for before := ""; before != c.key(); {
		before = c.key()
		for _, pass := range []func(Case, func(Case) bool) Case{calm, fewerArgs, lists, flags, sizes} {
			c = pass(c, once)
		}
	}
	return c
}

func (c Case) key() string { return strings.Join(c.Arguments(), "\x00") }

// calm leaves out all faults.
func calm(c Case, fails func(Case) bool) Case {
	without := c.with("faults")
	if without.Args.Fault = "none"; c.Args.Fault != "none" && fails(without) {
		return without
	}
	return c
}

// fewerArgs leaves out workloads and faults of comma lists.
func fewerArgs(c Case, fails func(Case) bool) Case {
	for _, arg := range []func(*plan.Args) *string{
		func(w *plan.Args) *string { return &w.Fault },
		func(w *plan.Args) *string { return &w.Workload },
	} {
		all := strings.Split(*arg(&c.Args), ",")
		if len(all) == 1 {
			continue
		}
		c = fewer(c, all, fails, func(c Case, some []string) Case {
			*arg(&c.Args) = strings.Join(some, ",")
			return c
		})
	}
	return c
}

// lists leaves out entries of a timeline, steps of a script, and flags of the store.
func lists(c Case, fails func(Case) bool) Case {
	for name, separator := range map[string]string{"faults": ";", "script": ";"} {
		if len(c.Flags[name]) != 1 {
			continue
		}
		text := c.Flags[name][0]
		var entries []json.RawMessage
		if json.Unmarshal([]byte(text), &entries) == nil { // as a run records a timeline
			c = fewer(c, entries, fails, func(c Case, some []json.RawMessage) Case {
				b, _ := json.Marshal(some) // what was read can be written
				return c.with(name, string(b))
			})
			continue
		}
		steps := strings.Split(strings.ReplaceAll(strings.TrimSpace(text), "\n", separator), separator)
		c = fewer(c, steps, fails, func(c Case, some []string) Case { return c.with(name, strings.Join(some, separator)) })
	}
	return fewer(c, c.Flags["etcd-flag"], fails, func(c Case, some []string) Case { return c.with("etcd-flag", some...) })
}

// fewer leaves out elements of a list, of which one is kept at least.
func fewer[T any](c Case, all []T, fails func(Case) bool, with func(Case, []T) Case) Case {
	if len(all) < 2 {
		return c
	}
	best := c
	Minimize(len(all), func(keep []int) bool {
		if len(keep) == 0 {
			return false
		}
		smaller := with(c, Pick(all, keep))
		if !fails(smaller) {
			return false
		}
		best = smaller
		return true
	})
	return best
}

// flags leaves out flags, so that they have their defaults. Only the duration stays: by default a load
// lasts a minute.
func flags(c Case, fails func(Case) bool) Case {
	bare := Case{c.Args, plan.Flags{}}
	if d, ok := c.Flags[duration]; ok {
		bare = bare.with(duration, d...)
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(c.Flags)), func(name string) bool { return name == duration })
	if len(names) > 1 && fails(bare) {
		return bare
	}
	for _, name := range names {
		if without := c.with(name); fails(without) {
			c = without
		}
	}
	return c
}

// sizes makes numbers smaller, which are plainer then.
func sizes(c Case, fails func(Case) bool) Case {
	for _, x := range []struct {
		name  string
		least float64
	}{{"number-nodes", 1}, {"number-clients", 1}, {"rate", 1}, {"max-key", 0}, {duration, 1}, {"watchers", 1}, {"leases", 1}, {"locks", 1}} {
		values := c.Flags[x.name]
		if len(values) != 1 {
			continue
		}
		for _, smaller := range plainer(values[0], x.least) {
			if less := c.with(x.name, smaller); fails(less) {
				c = less
				break
			}
		}
	}
	return c
}

// plainer returns smaller values than this one, the smallest first: a number, or a time.
func plainer(value string, least float64) (all []string) {
	d, err := time.ParseDuration(value)
	n, number := strconv.ParseFloat(value, 64)
	if err != nil && number != nil {
		return nil
	}
	write := func(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }
	if err == nil && number != nil {
		n = d.Seconds()
		write = func(v float64) string { return time.Duration(v * float64(time.Second)).String() }
	}
	for _, v := range []float64{least, float64(int(n / 10)), float64(int(n / 4)), float64(int(n / 2))} {
		if v >= least && v < n && !slices.Contains(all, write(v)) {
			all = append(all, write(v))
		}
	}
	return all
}
